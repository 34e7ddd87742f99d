package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os/exec"
	"sync/atomic"
)

// meter runs the steps of a trial one by one, and counts the bytes that the relay sends.
// After an error, further steps do nothing.
type meter struct {
	hearth
	t    *trial
	url  string // of the counting proxy
	sent atomic.Int64
	err  error
}

// count runs steps with a relay on computer a, whose folder holds w.
func (b *bench) count(ctx context.Context, w workload, steps func(context.Context, *meter)) error {
	proxy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer proxy.Close()

	m := &meter{hearth: b.hearth, t: &trial{workload: w}, url: "http://" + proxy.Addr().String()}
	go m.serve(proxy)
	return m.t.run(ctx, b.scratch, func(ctx context.Context) error {
		m.err = m.startRelay(ctx, m.t)
		m.do(exec.CommandContext(ctx, "mv", m.t.path("tree"), m.t.path("a")))
		steps(ctx, m)
		return m.err
	})
}

func (b *bench) countBytes(ctx context.Context, w workload) error {
	return b.count(ctx, w, func(ctx context.Context, m *meter) {
		t := m.t
		live := w.files * w.size
		m.report("downloaded by the uploader of "+w.String(), m.syncOnce(ctx, "a"), live)
		m.report("downloaded to join", m.receive(ctx, "b"), live)

		m.do(exec.CommandContext(ctx, "mv", t.path("a/tree"), t.path("a/renamed")))
		m.syncOnce(ctx, "a")
		m.report("downloaded by the receiver of a rename", m.receive(ctx, "b"), live)

		m.do(exec.CommandContext(ctx, "mkdir", t.path("c"), t.path("backups")))
		m.do(exec.CommandContext(ctx, "cp", "-r", t.path("a/renamed"), t.path("c")))
		m.report("downloaded to join with a copy in place", m.receive(ctx, "c"), live)

		m.do(m.command(ctx, t, "a", "backup", t.path("backups"), "--incremental"))
		first := m.diskUsage(ctx, "backups")
		m.write("a/renamed/new", live/100)
		m.syncOnce(ctx, "a")
		m.do(m.command(ctx, t, "a", "backup", t.path("backups"), "--incremental"))
		m.report("written by a second backup after a 1 % change", m.diskUsage(ctx, "backups")-first, first)

		full := m.diskUsage(ctx, "a-data")
		m.do(exec.CommandContext(ctx, "rm", "-r", t.path("a/renamed")))
		m.syncOnce(ctx, "a")
		m.do(m.command(ctx, t, "a", "cleanup", t.path("a"), "--keep", "0", "--yes"))
		m.report("space returned after deleting the files", full-m.diskUsage(ctx, "a-data"), live+live/100)
	})
}

func (b *bench) countSaves(ctx context.Context, w workload) error {
	return b.count(ctx, w, func(ctx context.Context, m *meter) {
		for i := range 50 {
			m.write("a/"+fileName(0), w.size-i)
			m.syncOnce(ctx, "a")
		}
		m.report("downloaded to join "+w.String()+", rewritten 50 times", m.receive(ctx, "b"), w.size)
	})
}

func (m *meter) report(measure string, part, whole int) {
	if m.err == nil {
		fmt.Printf("| %s | %.2f %% | %d of %d bytes |\n", measure, 100*float64(part)/float64(whole), part, whole)
	}
}

func (m *meter) do(cmd *exec.Cmd) (stdout []byte) {
	if m.err == nil {
		stdout, m.err = output(cmd)
	}
	return stdout
}

func (m *meter) write(name string, size int) {
	if m.err == nil {
		m.err = writeRandom(m.t.dir, name, size)
	}
}

func (m *meter) diskUsage(ctx context.Context, dir string) (bytes int) {
	stdout := m.do(exec.CommandContext(ctx, "du", "--summarize", "--block-size=1", m.t.path(dir)))
	if m.err == nil {
		_, m.err = fmt.Sscan(string(stdout), &bytes)
	}
	return bytes
}

// syncOnce syncs a side and returns the bytes that it downloaded, HTTP included.
func (m *meter) syncOnce(ctx context.Context, side string) int {
	m.sent.Store(0)
	m.do(m.sync(ctx, m.t, side, "--once", "--relay", m.url))
	return int(m.sent.Load())
}

// receive is like syncOnce, and checks that the side then equals the first.
func (m *meter) receive(ctx context.Context, side string) int {
	bytes := m.syncOnce(ctx, side)
	m.do(m.t.diff(ctx, side))
	return bytes
}

// serve forwards connections to the relay until l is closed.
func (m *meter) serve(l net.Listener) {
	for {
		client, err := l.Accept()
		if err != nil {
			return
		}
		go m.forward(client)
	}
}

// forward ignores errors, because the client reports them.
func (m *meter) forward(client net.Conn) {
	defer client.Close()
	relay, err := net.Dial("tcp", relayAddr)
	if err != nil {
		return
	}

	go func() {
		defer relay.Close()
		_, _ = io.Copy(relay, client)
	}()
	_, _ = io.Copy(client, io.TeeReader(relay, m))
}

// Write counts p.
func (m *meter) Write(p []byte) (int, error) {
	m.sent.Add(int64(len(p)))
	return len(p), nil
}
