package link

import (
	"time"

	"golang.org/x/sys/unix"
)

func readTCPInfo(fd uintptr) (tcpInfo, error) {
	info, err := unix.GetsockoptTCPConnectionInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_CONNECTION_INFO)
	if err != nil {
		return tcpInfo{}, err
	}

	// macOS does not count acknowledged bytes, but they leave the send buffer.
	acked := int64(info.Txbytes) - int64(info.Txretransmitbytes) - int64(info.Snd_sbbytes)
	return tcpInfo{transferred: acked + int64(info.Rxbytes), roundTrip: time.Duration(info.Srtt) * time.Millisecond}, nil
}
