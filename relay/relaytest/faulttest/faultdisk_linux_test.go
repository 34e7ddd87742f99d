package faulttest_test

import (
	"context"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"hearth/internal/testutil/needtest"
	"hearth/relay/relaytest"
)

// diskOp is a file operation that can fail.
type diskOp string

const (
	opRead  diskOp = "read"
	opWrite diskOp = "write"
	opSync  diskOp = "sync"

	// opDatasync matches only fdatasync, while opSync also matches fsync.
	opDatasync diskOp = "datasync"

	// opBitFlip is a read that silently flips a bit.
	opBitFlip diskOp = "bit flip"

	// opHang is a write that blocks until the fault is cleared.
	opHang diskOp = "hang"

	// These are like opHang. Each path starts with a lookup, and a rename has the new name.
	opHangLookup diskOp = "hang lookup"
	opHangRename diskOp = "hang rename"
)

// fault makes an operation fail with errno.
type fault struct {
	op     diskOp
	suffix string // selects files by name
	errno  syscall.Errno
}

// faultDisk is a FUSE loopback file system with injectable faults.
type faultDisk struct {
	dir string // mount point

	mu     sync.Mutex
	faults []fault
	hits   atomic.Int64 // faults triggered since the last call to fail

	hanging atomic.Int64 // requests that are blocked

	badBlock atomic.Int64 // offset at which files that were created as hearth.db are unreadable; 0 for none
}

// mountFaultDisk mounts a faultDisk for the duration of the test.
func mountFaultDisk(t *testing.T) *faultDisk {
	t.Helper()
	needtest.Root(t)
	if _, err := os.Stat("/dev/fuse"); err != nil {
		needtest.Missing(t, "FUSE is unavailable: %v", err)
	}
	d := &faultDisk{dir: t.TempDir()}
	folder := t.TempDir()
	root := &fs.LoopbackRoot{Path: folder}
	//nolint:staticcheck // The replacement, NodeWrapChilder, does not receive the name.
	root.NewNode = func(_ *fs.LoopbackRoot, _ *fs.Inode, name string, _ *syscall.Stat_t) fs.InodeEmbedder {
		return &diskNode{RootData: root, disk: d, name: name}
	}
	root.RootNode = &diskNode{RootData: root, disk: d}
	// Mount briefly opens a file on the disk without O_CLOEXEC. A process that a parallel test
	// starts at that moment would inherit it and keep the disk busy.
	syscall.ForkLock.RLock()
	server, err := fs.Mount(d.dir, root.RootNode, &fs.Options{DirectMountStrict: true})
	syscall.ForkLock.RUnlock()
	if err != nil {
		t.Fatalf("mount FUSE at %s: %v", d.dir, err)
	}
	t.Cleanup(func() {
		// Any open file is also held by a forked child until it has called exec.
		relaytest.Eventually(t, "the disk to unmount", func() bool { return server.Unmount() == nil })
	})
	return d
}

// fail replaces the active faults.
func (d *faultDisk) fail(faults ...fault) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.faults = faults
	d.hits.Store(0)
}

// inject returns the errno for an operation on a file, or 0.
func (d *faultDisk) inject(op diskOp, name string) syscall.Errno {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, f := range d.faults {
		if f.op == op && strings.HasSuffix(name, f.suffix) {
			d.hits.Add(1)
			return f.errno
		}
	}
	return 0
}

// hang blocks while an operation on a file has a fault.
func (d *faultDisk) hang(op diskOp, name string) {
	for d.inject(op, name) != 0 {
		d.hanging.Add(1)
		time.Sleep(10 * time.Millisecond)
		d.hanging.Add(-1)
	}
}

// diskNode is a file or folder on a faultDisk.
type diskNode struct {
	fs.LoopbackNode
	disk *faultDisk
	name string
}

func (n *diskNode) Lookup(ctx context.Context, name string, out *fuse.EntryOut) (*fs.Inode, syscall.Errno) {
	n.disk.hang(opHangLookup, name)
	return n.LoopbackNode.Lookup(ctx, name, out)
}

func (n *diskNode) Rename(ctx context.Context, name string, parent fs.InodeEmbedder, newName string, flags uint32) syscall.Errno {
	n.disk.hang(opHangRename, newName)
	return n.LoopbackNode.Rename(ctx, name, parent, newName, flags)
}

func (n *diskNode) Open(ctx context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	f, _, errno := n.LoopbackNode.Open(ctx, flags)
	if errno != 0 {
		return nil, 0, errno
	}
	return n.wrap(f, n.name)
}

func (n *diskNode) Create(ctx context.Context, name string, flags, mode uint32, out *fuse.EntryOut) (*fs.Inode, fs.FileHandle, uint32, syscall.Errno) {
	inode, f, _, errno := n.LoopbackNode.Create(ctx, name, flags, mode, out)
	if errno != 0 {
		return nil, nil, 0, errno
	}
	opened, openFlags, errno := n.wrap(f, name)
	return inode, opened, openFlags, errno
}

// wrap adds fault injection to a file. Direct I/O bypasses the page cache, except for the
// WAL index, which is memory-mapped.
func (n *diskNode) wrap(f fs.FileHandle, name string) (fs.FileHandle, uint32, syscall.Errno) {
	file, ok := f.(*fs.LoopbackFile)
	if !ok {
		return nil, 0, syscall.EIO
	}
	openFlags := uint32(fuse.FOPEN_DIRECT_IO)
	if strings.HasSuffix(name, "-shm") {
		openFlags = 0
	}
	return &diskFile{file, n.disk, name}, openFlags, 0
}

// diskFile is an open file on a faultDisk.
type diskFile struct {
	*fs.LoopbackFile
	disk *faultDisk
	name string
}

// PassthroughFd disables kernel passthrough, which would bypass the faults.
func (*diskFile) PassthroughFd() (int, bool) { return 0, false }

func (f *diskFile) Read(ctx context.Context, buf []byte, off int64) (fuse.ReadResult, syscall.Errno) {
	if f.name == "hearth.db" && off > 0 && off == f.disk.badBlock.Load() {
		return nil, syscall.EIO
	}
	if errno := f.disk.inject(opRead, f.name); errno != 0 {
		return nil, errno
	}
	if f.disk.inject(opBitFlip, f.name) == 0 {
		return f.LoopbackFile.Read(ctx, buf, off)
	}
	read, errno := f.LoopbackFile.Read(ctx, buf, off)
	if errno != 0 {
		return nil, errno
	}
	data, status := read.Bytes(buf)
	if len(data) > 0 {
		data[len(data)/2] ^= 1
	}
	return fuse.ReadResultData(data), syscall.Errno(status)
}

func (f *diskFile) Write(ctx context.Context, data []byte, off int64) (uint32, syscall.Errno) {
	f.disk.hang(opHang, f.name)
	if errno := f.disk.inject(opWrite, f.name); errno != 0 {
		return 0, errno
	}
	return f.LoopbackFile.Write(ctx, data, off)
}

// Fsync skips the real sync, since written data survives a process kill.
func (f *diskFile) Fsync(_ context.Context, flags uint32) syscall.Errno {
	const dataOnly = 1 // FUSE_FSYNC_FDATASYNC
	if flags&dataOnly != 0 {
		if errno := f.disk.inject(opDatasync, f.name); errno != 0 {
			return errno
		}
	}
	return f.disk.inject(opSync, f.name)
}
