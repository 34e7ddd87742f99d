package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

// openTUN creates a TUN device. Each read or write moves one IP packet, and Close removes the device.
func openTUN(name string) (*os.File, error) {
	request, err := unix.NewIfreq(name)
	if err != nil {
		return nil, err
	}
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)

	// Go's poller can watch the descriptor only after the ioctl, so os.OpenFile does not work.
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("open /dev/net/tun: %w", err)
	}

	if err := unix.IoctlIfreq(fd, unix.TUNSETIFF, request); err != nil {
		return nil, errors.Join(fmt.Errorf("create the TUN device %s: %w", name, err), unix.Close(fd))
	}
	return os.NewFile(uintptr(fd), name), nil
}

// dialFromFar opens a connection from the namespace "far". The address must have no host name,
// because the dialer could then create the socket on another thread.
func dialFromFar(ctx context.Context, network, address string) (conn net.Conn, err error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()

	near, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		return nil, err
	}
	defer near.Close()

	far, err := os.Open("/run/netns/far")
	if err != nil {
		return nil, err
	}
	defer far.Close()

	if err := enterNamespace(far); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, enterNamespace(near)) }()

	var dialer net.Dialer
	return dialer.DialContext(ctx, network, address)
}

// enterNamespace moves the calling thread into a network namespace.
func enterNamespace(namespace *os.File) error {
	return os.NewSyscallError("setns", unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET))
}
