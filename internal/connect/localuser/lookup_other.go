//go:build !linux && !windows

package localuser

import (
	"errors"
	"net/netip"
)

func lookUp(_, _ netip.AddrPort) (string, error) { return "", errors.ErrUnsupported }
