package main

import (
	"context"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"hearth/app/internal/apptest"
)

// An uplink carries connections from the loopback of other namespaces to a loopback server.
type uplink struct {
	t               *testing.T
	namespace, addr string // of the server; an empty namespace is the test's

	carried atomic.Int64 // bytes, in both directions
	stall   atomic.Pointer[stall]
}

// A stall blocks an uplink once it has carried limit bytes, until ctx is done.
type stall struct {
	ctx   context.Context
	limit int64
}

// connect makes the server reachable in a namespace, at the same address.
func (u *uplink) connect(namespace string) {
	u.t.Helper()
	listener, err := apptest.InNamespace(namespace, func() (net.Listener, error) { return net.Listen("tcp", u.addr) })
	if err != nil {
		u.t.Fatal(err)
	}

	var running sync.WaitGroup
	running.Go(func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			running.Go(func() { u.forward(client) })
		}
	})
	u.t.Cleanup(func() {
		listener.Close()
		running.Wait()
	})
}

func (u *uplink) forward(client net.Conn) {
	defer client.Close()
	server, err := dialIn(u.namespace, u.addr)
	if err != nil {
		return
	}
	defer server.Close()
	defer context.AfterFunc(u.t.Context(), func() { server.Close() })()

	go func() {
		_, _ = io.Copy(server, io.TeeReader(client, u)) // tests break connections
		_ = server.(*net.TCPConn).CloseWrite()
	}()
	_, _ = io.Copy(client, io.TeeReader(server, u))
}

// Write counts bytes before they are forwarded, and blocks during a stall.
func (u *uplink) Write(p []byte) (int, error) {
	carried := u.carried.Add(int64(len(p)))
	if s := u.stall.Load(); s != nil && carried > s.limit {
		<-s.ctx.Done()
	}
	return len(p), nil
}

// interrupt calls start, stalls the transfer after size bytes, and continues once meanwhile
// has returned. So meanwhile runs in the middle of the transfer on a computer of any speed.
func (u *uplink) interrupt(size int64, start, meanwhile func()) {
	u.t.Helper()
	ctx, resume := context.WithCancel(u.t.Context())
	defer resume()
	limit := u.carried.Load() + size
	u.stall.Store(&stall{ctx: ctx, limit: limit})

	start()
	apptest.Eventually(u.t, "the transfer stalls", func() bool { return u.carried.Load() > limit })
	meanwhile()
}

func dialIn(namespace, addr string) (net.Conn, error) {
	return apptest.InNamespace(namespace, func() (net.Conn, error) { return net.Dial("tcp", addr) })
}
