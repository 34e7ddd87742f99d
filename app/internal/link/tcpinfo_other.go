//go:build !linux && !darwin && !windows

package link

import "errors"

func readTCPInfo(uintptr) (tcpInfo, error) { return tcpInfo{}, errors.ErrUnsupported }
