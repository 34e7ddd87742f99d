//go:build !unix

package guard

import "math"

// descriptorLimit reports no limit, because Windows has none for sockets.
func descriptorLimit() uint64 { return math.MaxUint64 }
