//go:build !linux && !windows && !darwin

package localuser

import (
	"errors"
	"net/netip"
)

func lookUp(_, _ netip.AddrPort) (string, error) { return "", errors.ErrUnsupported }
