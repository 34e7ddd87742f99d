package faulttest_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"hearth/internal/testutil/needtest"
	"hearth/relay/relaytest"
)

// suspendTime is how long the relay is suspended. Its clients give up halfway.
const suspendTime = 2 * time.Second

// TestStoppedProcess suspends a relay under load until its clients give up, as system
// sleep or swapping would. Afterwards all acknowledged batches exist, none is partial,
// and an earlier long poll is answered.
func TestStoppedProcess(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	p := startProcess(t, t.TempDir())
	base := "http://" + p.address
	pollClient := &http.Client{Transport: &http.Transport{}}
	defer pollClient.CloseIdleConnections()
	woken := make(chan error, 1)
	go func() {
		var heads relaytest.Heads
		status, err := relaytest.Request(pollClient, http.MethodGet, base+"/v1/wait?watch=after&timeout=60", nil, &heads)
		if err == nil && (status != http.StatusOK || len(heads.Heads) != 1) {
			err = fmt.Errorf("status %d, %+v", status, heads)
		}
		woken <- err
	}()
	o := newOracle()
	patience, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	dial := func(_ context.Context, network, address string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(patience, network, address)
		if err != nil {
			return nil, err
		}
		context.AfterFunc(patience, func() { _ = conn.Close() })
		return conn, nil
	}
	impatient := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: killWriters, DialContext: dial}}
	var writing sync.WaitGroup
	gaveUp := make(chan error, killWriters)
	for range killWriters {
		writing.Go(func() {
			for {
				if err := o.write(impatient, base); err != nil {
					gaveUp <- err
					break
				}
			}
			// Retry; the relay may still be suspended.
			for o.write(pollClient, base) != nil {
				time.Sleep(10 * time.Millisecond) // bounded by the test timeout
			}
		})
	}
	signal := func(s syscall.Signal) {
		if err := p.cmd.Process.Signal(s); err != nil {
			t.Fatal(err)
		}
	}
	for o.acknowledged() <= killWriters {
		time.Sleep(time.Millisecond) // bounded by the test timeout
	}
	signal(syscall.SIGSTOP)
	time.Sleep(suspendTime / 2)
	giveUp()
	for range killWriters {
		<-gaveUp
	}
	time.Sleep(suspendTime / 2)
	signal(syscall.SIGCONT)
	writing.Wait()
	o.check(t, pollClient, base)
	if code, err := tryAppend(pollClient, base, "after", []byte("x")); code != "" || err != nil {
		t.Errorf("append to the watched stream: %s, %v", code, err)
	}
	if err := <-woken; err != nil {
		t.Errorf("long poll: %v", err)
	}
	p.kill()
	p = startProcess(t, p.dir)
	o.rewind()
	o.check(t, pollClient, "http://"+p.address)
	t.Logf("%d batches sent, %d acknowledged", len(o.sent), o.acknowledged())
}

// At the file size limit, writes are refused atomically and reads continue. Writes resume
// when the limit is lifted.
func TestFileSizeLimit(t *testing.T) {
	t.Parallel()
	p := startProcess(t, t.TempDir())
	n := &notesClient{t: t, base: "http://" + p.address}
	limit := func(bytes uint64) {
		t.Helper()
		if err := unix.Prlimit(p.cmd.Process.Pid, unix.RLIMIT_FSIZE, &unix.Rlimit{Cur: bytes, Max: unix.RLIM_INFINITY}, nil); err != nil {
			t.Fatal(err)
		}
	}
	n.write("")
	limit(200 << 10)
	for code := ""; code == ""; { // until the WAL reaches the limit
		code = n.try()
	}
	for range 5 {
		n.write("internal")
		n.check()
	}
	limit(unix.RLIM_INFINITY)
	n.write("")
	n.check()
	limit(4 << 10) // below the current size
	n.write("internal")
	p.kill()
	p = startProcess(t, p.dir)
	n.base = "http://" + p.address
	n.check()
	n.write("")
	n.check()
}

// When ext4 remounts read-only after an error, writes are refused atomically, reads and
// health checks continue, and no acknowledged entry is lost.
func TestDiskTurnsReadOnly(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	device, mountPoint := loopDisk(t)
	mount := func() {
		t.Helper()
		if err := os.MkdirAll(mountPoint, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := syscall.Mount(device, mountPoint, "ext4", 0, "errors=remount-ro"); err != nil {
			t.Fatal(err)
		}
	}
	// The file system stays read-only until its last mount is gone. Removing the mount point
	// detaches the copies in mount namespaces that other tests have created meanwhile.
	sysfs := "/sys/fs/ext4/" + filepath.Base(device)
	unmount := func() {
		t.Helper()
		relaytest.Eventually(t, "the disk to unmount", func() bool {
			_ = syscall.Unmount(mountPoint, 0)
			_ = os.Remove(mountPoint)
			_, err := os.Stat(sysfs)
			return errors.Is(err, os.ErrNotExist)
		})
	}
	mount()
	t.Cleanup(unmount)
	p := startProcess(t, filepath.Join(mountPoint, "data"))
	t.Cleanup(p.kill) // runs before unmount
	n := &notesClient{t: t, base: "http://" + p.address}
	for range 5 {
		n.write("")
	}
	if err := os.WriteFile(sysfs+"/trigger_fs_error", []byte("found by a test"), 0); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(mountPoint, "more"), nil, 0o600); err == nil {
		t.Fatal("the disk is still writable")
	}
	for range 5 {
		n.write("internal")
		n.check()
		if status, err := getStatus(http.DefaultClient, n.base+"/health"); status != http.StatusOK {
			t.Errorf("health: status %d, %v", status, err)
		}
	}
	p.kill()
	http.DefaultClient.CloseIdleConnections()
	unmount()
	mount()
	p = startProcess(t, p.dir)
	t.Cleanup(p.kill)
	n.base = "http://" + p.address
	n.check()
	n.write("")
	n.check()
}

// loopDisk creates an ext4 loop device and a mount point.
func loopDisk(t *testing.T) (device, mountPoint string) {
	t.Helper()
	needtest.Root(t)
	image := filepath.Join(t.TempDir(), "disk")
	if err := os.WriteFile(image, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(image, 32<<20); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "mkfs.ext4", "-q", image).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	out, err := exec.CommandContext(t.Context(), "losetup", "--find", "--show", image).Output()
	if err != nil {
		needtest.Missing(t, "loop devices are unavailable: %v", err)
	}
	device = string(out[:len(out)-1])
	t.Cleanup(func() {
		if out, err := exec.Command("losetup", "--detach", device).CombinedOutput(); err != nil {
			t.Errorf("%v: %s", err, out)
		}
	})
	return device, t.TempDir()
}

// notesClient appends to the stream "notes" and tracks its expected entries.
type notesClient struct {
	t    *testing.T
	base string
	want [][]byte
}

// try appends an entry of about 4 kB and returns the refusal code, if any.
func (n *notesClient) try() (code string) {
	n.t.Helper()
	entry := fmt.Appendf(nil, "%d of %4000d", len(n.want), 0)
	code, err := tryAppend(http.DefaultClient, n.base, "notes", entry)
	if err != nil {
		n.t.Fatal(err)
	}
	if code == "" {
		n.want = append(n.want, entry)
	}
	return code
}

// write appends an entry and expects the given refusal code, or success for "".
func (n *notesClient) write(code string) {
	n.t.Helper()
	if got := n.try(); got != code {
		n.t.Errorf("append: got code %q, want %q", got, code)
	}
}

// check compares the stream with the expected entries.
func (n *notesClient) check() {
	n.t.Helper()
	var got [][]byte
	for _, e := range relaytest.ReadNotes(n.t, http.DefaultClient, n.base) {
		got = append(got, e.Data)
	}
	if !slices.EqualFunc(got, n.want, slices.Equal) {
		n.t.Errorf("entries differ: got %d, want %d", len(got), len(n.want))
	}
}
