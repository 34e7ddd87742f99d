package link

import (
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

// sioTCPInfo is the control code SIO_TCP_INFO, available since Windows 10 version 1703.
const sioTCPInfo = windows.IOC_INOUT | windows.IOC_VENDOR | 39

// tcpInfoV0 has the layout of TCP_INFO_v0 in mstcpip.h.
type tcpInfoV0 struct {
	_             [5]uint32
	rttUs         uint32
	_             uint32
	bytesInFlight uint32
	_             [4]uint32
	bytesOut      uint64
	bytesIn       uint64
	_             uint32
	bytesRetrans  uint32
	_             [4]uint32
}

func readTCPInfo(fd uintptr) (tcpInfo, error) {
	var version, size uint32
	var info tcpInfoV0
	in := (*byte)(unsafe.Pointer(&version)) //nolint:gosec // The call takes untyped buffers.
	out := (*byte)(unsafe.Pointer(&info))   //nolint:gosec // The call takes untyped buffers.
	err := windows.WSAIoctl(windows.Handle(fd), sioTCPInfo, in, uint32(unsafe.Sizeof(version)), out, uint32(unsafe.Sizeof(info)), &size, nil, 0)
	if err != nil {
		return tcpInfo{}, err
	}

	acked := int64(info.bytesOut) - int64(info.bytesRetrans) - int64(info.bytesInFlight)
	return tcpInfo{transferred: acked + int64(info.bytesIn), roundTrip: time.Duration(info.rttUs) * time.Microsecond}, nil
}
