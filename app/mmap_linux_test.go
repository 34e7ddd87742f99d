package main

import (
	"context"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"hearth/app/internal/apptest"
	"hearth/internal/base/cause"
	"hearth/internal/testutil/needtest"
	"hearth/relay"
)

// poolNode opens files for direct I/O, as mergerfs does with cache.files=off. Linux then refuses
// a shared memory mapping.
type poolNode struct{ *fs.LoopbackNode }

func (*poolNode) WrapChild(_ context.Context, child fs.InodeEmbedder) fs.InodeEmbedder {
	return &poolNode{child.(*fs.LoopbackNode)}
}

func (n *poolNode) Create(ctx context.Context, name string, flags, mode uint32, out *fuse.EntryOut) (*fs.Inode, fs.FileHandle, uint32, syscall.Errno) {
	inode, file, _, errno := n.LoopbackNode.Create(ctx, name, flags, mode, out)
	if errno != 0 {
		return nil, nil, 0, errno
	}
	return inode, poolFile{file.(*fs.LoopbackFile)}, fuse.FOPEN_DIRECT_IO, 0
}

func (n *poolNode) Open(ctx context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	file, _, errno := n.LoopbackNode.Open(ctx, flags)
	if errno != 0 {
		return nil, 0, errno
	}
	return poolFile{file.(*fs.LoopbackFile)}, fuse.FOPEN_DIRECT_IO, 0
}

// poolFile disables kernel passthrough, which would allow the mapping.
type poolFile struct{ *fs.LoopbackFile }

func (poolFile) PassthroughFd() (int, bool) { return 0, false }

// mountPool mounts a view of dir. Only child processes may use it, or the test could wait for itself.
func mountPool(t *testing.T, dir string) string {
	t.Helper()
	if _, err := os.Stat("/dev/fuse"); err != nil {
		needtest.Missing(t, "FUSE is unavailable: %v", err)
	}

	root := &fs.LoopbackRoot{Path: dir}
	root.RootNode = &poolNode{&fs.LoopbackNode{RootData: root}}
	pool := t.TempDir()
	server, err := fs.Mount(pool, root.RootNode, &fs.Options{DirectMountStrict: true})
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { apptest.Eventually(t, "the unmount", func() bool { return server.Unmount() == nil }) })
	return pool
}

// The test is not parallel, because the mount namespaces of other tests would keep the mount.
func TestFileSystemWithoutMmap(t *testing.T) {
	needtest.Root(t)
	program := headlessBinary(t)
	disk := t.TempDir()
	run := func(data string, args ...string) (string, error) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()

		cmd := exec.CommandContext(ctx, program, args...)
		cmd.Env = append(os.Environ(), "HEARTH_DATA="+data, "HEARTH_KEYRING=off")
		out, err := cmd.CombinedOutput()
		return string(out), err
	}

	r, err := relay.Open(t.Context(), t.TempDir(), relay.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Shutdown(context.Background())
	server := httptest.NewServer(r)
	defer server.Close()

	if err := os.WriteFile(disk+"/passphrase", []byte("four or more random words"), 0o600); err != nil {
		t.Fatal(err)
	}
	join := func(dir string) []string {
		return []string{"sync", dir, "--once", "--stream", "notes", "--relay", server.URL, "--passphrase-file", disk + "/passphrase"}
	}

	notes := t.TempDir()
	for _, args := range [][]string{{"keys", "add", "tablet"}, join(notes)} {
		if out, err := run(disk+"/used", args...); err != nil {
			t.Fatalf("%v: %v: %s", args, err, out)
		}
	}

	pool := mountPool(t, disk)
	for _, test := range []struct {
		data, database string
		args           []string
	}{
		{"/new", "hearth.db", []string{"serve", "--listen", "127.0.0.1:0"}},
		{"/used", "hearth.db", []string{"serve", "--listen", "127.0.0.1:0"}},
		{"/new", "stream.db", join(t.TempDir())},
		{"/used", "sync state", join(notes)},
	} {
		out, err := run(pool+test.data, test.args...)
		explained := strings.Contains(out, test.database) && strings.Contains(out, cause.ErrNoMmap.Error())
		if err == nil || !explained || strings.Contains(out, "--forget") {
			t.Errorf("%s in %s: got %v and %s", test.args[0], test.data, err, out)
		}
	}

	if out, err := run(disk+"/used", join(notes)...); err != nil {
		t.Errorf("back on the plain disk: %v: %s", err, out)
	}
}
