//go:build !darwin

package procinfo

import "errors"

func systemCall(_, _, _, _ int, _ []byte) (int, error) { return 0, errors.ErrUnsupported }
