package link

import (
	"time"

	"golang.org/x/sys/unix"
)

func readTCPInfo(fd uintptr) (tcpInfo, error) {
	info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
	if err != nil {
		return tcpInfo{}, err
	}

	// The packet counts keep rising while the byte counts wait for a lost packet.
	bytes := info.Bytes_acked + info.Bytes_received
	packets := int64(info.Delivered) + int64(info.Data_segs_in)
	return tcpInfo{transferred: int64(bytes) + packets, roundTrip: time.Duration(info.Rtt) * time.Microsecond}, nil
}
