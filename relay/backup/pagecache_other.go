//go:build !linux

package backup

import "os"

// dropPageCache does nothing on this platform, so verification may read cached data.
func dropPageCache(*os.File) {}
