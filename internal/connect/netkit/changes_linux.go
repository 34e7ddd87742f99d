package netkit

import (
	"errors"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// maxUnchanged limits the delay where a sandbox accepts the subscription but sends nothing.
	maxUnchanged = time.Minute

	changeGroups = unix.RTMGRP_LINK | unix.RTMGRP_IPV4_IFADDR | unix.RTMGRP_IPV6_IFADDR | unix.RTMGRP_IPV4_ROUTE | unix.RTMGRP_IPV4_RULE
)

// Changes tells a poll whether it must read the network configuration again. The zero value is
// ready for use by one goroutine, which must call Close.
type Changes struct {
	socket     int       // netlink
	subscribed time.Time // zero without a socket
}

// Pending reports whether interfaces, addresses or IPv4 routes may have changed since the previous
// call. It is true at the first call, and always if netlink is unavailable.
func (c *Changes) Pending() bool {
	if !c.subscribed.IsZero() && time.Since(c.subscribed) < maxUnchanged {
		_, err := unix.Read(c.socket, make([]byte, 1))
		if errors.Is(err, unix.EAGAIN) {
			return false
		}
	}

	c.Close() // drops any number of queued messages
	c.subscribe()
	return true
}

func (c *Changes) subscribe() {
	socket, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, unix.NETLINK_ROUTE)
	if err != nil {
		return
	}

	c.socket = socket
	c.subscribed = time.Now()
	if err := unix.Bind(socket, &unix.SockaddrNetlink{Family: unix.AF_NETLINK, Groups: changeGroups}); err != nil {
		c.Close()
	}
}

// Close ends the subscription.
func (c *Changes) Close() {
	if !c.subscribed.IsZero() {
		_ = unix.Close(c.socket) // nothing was written
	}
	*c = Changes{}
}
