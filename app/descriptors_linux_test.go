package main

import (
	"errors"
	"fmt"
	"net"
	"os"
	"testing"
	"time"

	"hearth/app/internal/apptest"
)

// dialFrom connects to addr from the source address in a network namespace.
func dialFrom(namespace, source, addr string) (net.Conn, error) {
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(source)}, Timeout: apptest.Timeout}
	return apptest.InNamespace(namespace, func() (net.Conn, error) { return dialer.Dial("tcp", addr) })
}

// Under a low descriptor limit, one neighbour cannot lock out another, and all neighbours
// together leave room for the owner's commands and the relay's files.
func TestLowDescriptorLimit(t *testing.T) {
	t.Parallel()
	const descriptors = 256
	homeNet, guestNet := apptest.NewNamespaces(t)
	home := apptest.NewComputer(t, headlessBinary(t), homeNet)
	limited := apptest.NewComputer(t, "prlimit", homeNet)
	_, prints := limited.Start(fmt.Sprint("--nofile=", descriptors), headlessBinary(t), "serve", "--share", "--data", home.Folder)
	prints("listening on")

	// hold opens connections until the relay closes one, and returns how many it has served.
	// They stay open as idle keep-alive connections.
	hold := func(source string) int {
		apptest.IP(t, "-n", guestNet, "address", "add", source+"/24", "dev", apptest.LANInterface)
		for served := range descriptors {
			conn, err := dialFrom(guestNet, source, apptest.HomeAddr+":2451")
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { conn.Close() })

			conn.SetDeadline(time.Now().Add(apptest.Timeout))
			fmt.Fprintf(conn, "GET /health HTTP/1.1\r\nHost: %s\r\n\r\n", apptest.HomeAddr)
			_, err = conn.Read(make([]byte, 1))
			if errors.Is(err, os.ErrDeadlineExceeded) {
				t.Fatalf("the relay hangs after %d connections from %s", served, source)
			}
			if err != nil {
				return served
			}
		}
		return descriptors
	}
	for i, want := range []int{32, 32, 32, 16, 0} {
		source := fmt.Sprint("10.78.0.", 10+i)
		if got := hold(source); got != want {
			t.Errorf("%s holds %d connections, want %d", source, got, want)
		}
	}

	home.Run(0, "efema_", "keys", "add", "tablet")
	home.Run(0, "tablet", "keys", "list")
	home.Run(0, "", "backup")
}
