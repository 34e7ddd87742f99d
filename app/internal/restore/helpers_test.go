package restore

import (
	"context"
	"io/fs"
	"maps"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/bucket/buckettest"
	"hearth/internal/testutil/fasttest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
)

func init() {
	fasttest.UseCheapKeys()
	fasttest.CopyDatabases()
}

const passphrase = "correct horse"

// modified is the date of all files that tests sync.
var modified = time.Date(2020, 2, 3, 4, 5, 6, 0, time.UTC)

// files maps paths with slashes to contents.
type files map[string]string

// home is a relay with a recovery file, and a reader on another computer.
type home struct {
	*testing.T
	relay     *relay.Relay
	data      string
	url       string
	key       string // path of the recovery file
	publicKey string
	reader    *Reader
	temp      string // where the reader keeps its data
}

func newHome(t *testing.T) *home {
	h := &home{T: t, key: filepath.Join(t.TempDir(), "key.txt"), reader: NewReader(t.TempDir()), temp: t.TempDir()}
	for _, name := range []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3"} {
		t.Setenv(name, "")
	}
	t.Setenv("TMPDIR", h.temp)
	t.Setenv("TMP", h.temp)

	file, err := recovery.Generate()
	h.must(err)
	h.must(file.Create(h.key))
	h.publicKey = file.PublicKey("")
	h.startRelay()

	t.Cleanup(func() {
		h.reader.Close(context.Background())
		if left, _ := filepath.Glob(filepath.Join(h.temp, tempPrefix+"*")); len(left) > 0 {
			t.Errorf("temporary data is left: %q", left)
		}
	})
	return h
}

// startRelay starts a new, empty relay.
func (h *home) startRelay() {
	h.data = h.TempDir()
	r, err := relay.Open(h.Context(), h.data, relay.Options{Offsite: backup.Plan{Recipient: h.publicKey}})
	h.must(err)
	server := httptest.NewServer(r)
	h.Cleanup(func() {
		server.Close()
		h.must(r.Shutdown(context.Background()))
	})
	h.relay = r
	h.url = server.URL
}

func (h *home) must(err error) {
	h.Helper()
	if err != nil {
		h.Fatal(err)
	}
}

// synced is a folder on a computer.
type synced struct {
	*foldersync.Folder
	dir   string
	relay client.Relay
}

// sync creates a folder. o needs a stream.
func (h *home) sync(o foldersync.Options, content files) synced {
	h.Helper()
	s := synced{dir: h.TempDir(), relay: client.Relay{URL: h.url}}
	if space, stream, ok := strings.Cut(o.Stream, "/"); ok {
		key, err := h.relay.Owner().AddKey(h.Context(), admin.KeyRequest{Name: space, Space: space})
		h.must(err)
		s.relay.AccessKey = key.Secret
		o.Stream = stream
	}

	o.Dir = s.dir
	o.Data = h.TempDir()
	o.Create = true
	o.Passphrase = passphrase
	o.KDF = client.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1}
	o.Computer = func() string { return "laptop" }
	o.Relay = func() (client.Relay, error) { return s.relay, nil }

	var err error
	s.Folder, err = foldersync.Open(h.Context(), o)
	h.must(err)
	h.Cleanup(func() { h.must(s.Close()) })
	h.change(s, content)
	return s
}

// syncFormat1 is like sync for a stream that an earlier release has created in format 1.
func (h *home) syncFormat1(name string, content files) synced {
	h.Helper()
	stream, err := client.Open(h.Context(), client.Options{Relay: client.Relay{URL: h.url}, Stream: name, Passphrase: passphrase, Create: true})
	h.must(err)
	h.must(stream.Close())
	return h.sync(foldersync.Options{Stream: name}, content)
}

func (h *home) change(s synced, content files) {
	h.Helper()
	h.write(s.dir, content)
	_, err := s.Sync(h.Context())
	h.must(err)
}

func (h *home) write(dir string, content files) {
	h.Helper()
	for name, text := range content {
		path := filepath.Join(dir, name)
		h.must(os.MkdirAll(filepath.Dir(path), 0o700))
		h.must(os.WriteFile(path, []byte(text), 0o600))
		h.must(os.Chtimes(path, modified, modified))
	}
}

// cover wraps the key of a folder to the recovery file, under any name.
func (h *home) cover(s synced, name string) {
	h.Helper()
	stream, err := client.OpenPlain(s.relay, s.Stream())
	h.must(err)
	defer stream.Close()
	head, err := stream.Head(h.Context())
	h.must(err)

	e, err := recovery.Entry{Recipient: h.publicKey, Name: name, Stream: s.Stream(), Identity: *head.ID}.Wrap(recovery.Keys{Key: s.Key()})
	h.must(err)
	entries, err := client.OpenPlain(s.relay, admin.RecoveryStream)
	h.must(err)
	defer entries.Close()
	h.must(entries.Append(h.Context(), e.Encode()))
}

// covered creates a folder that the recovery file opens.
func (h *home) covered(stream, name string, content files) synced {
	h.Helper()
	s := h.sync(foldersync.Options{Stream: stream}, content)
	h.cover(s, name)
	return s
}

// backUp backs up to the plan's folder, or to a new one, and returns a request for that folder.
func (h *home) backUp(p backup.Plan) computer.RestoreRequest {
	h.Helper()
	if p.Folder == "" {
		p.Folder = h.TempDir()
	}
	p.Unencrypted = p.Recipient == ""
	h.must(h.relay.PlanBackups(p, true))
	_, err := h.relay.Owner().BackUp(h.Context(), "", nil)
	h.must(err)
	return computer.RestoreRequest{File: p.Folder, RecoveryFile: h.key}
}

func (h *home) backUpOffsite(server *buckettest.Server) computer.RestoreRequest {
	h.Helper()
	b := admin.Bucket(server.Config("hearth"))
	_, err := h.relay.Owner().BackUpOffsite(h.Context(), b)
	h.must(err)
	return computer.RestoreRequest{Bucket: b, RecoveryFile: h.key}
}

func (h *home) get(r computer.RestoreRequest, s computer.BackupSelection, dir string) computer.Extraction {
	h.Helper()
	e, err := h.reader.GetFiles(h.Context(), r, s, dir, nil)
	h.must(err)
	return e
}

func (h *home) check(r computer.RestoreRequest) computer.BackupContents {
	h.Helper()
	c, err := h.reader.CheckBackup(h.Context(), r, nil)
	h.must(err)
	return c
}

func (h *home) read(dir string) files {
	h.Helper()
	found := make(files)
	h.must(fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(filepath.Join(dir, name))
		found[name] = string(data)
		return err
	}))
	return found
}

func (h *home) wantFiles(dir string, want files) {
	h.Helper()
	if got := h.read(dir); !maps.Equal(got, want) {
		h.Errorf("got %q, want %q with their contents", slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want)))
	}
}

func (h *home) wantError(err error, text string) {
	h.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		h.Errorf("got %v, want an error with %q", err, text)
	}
}

// damage changes the byte in the middle of a file.
func (h *home) damage(path string) {
	h.Helper()
	data, err := os.ReadFile(path)
	h.must(err)
	data[len(data)/2] ^= 1
	h.must(os.WriteFile(path, data, 0o600))
}

func (h *home) glob(pattern ...string) []string {
	h.Helper()
	paths, _ := filepath.Glob(filepath.Join(pattern...))
	if len(paths) == 0 {
		h.Fatalf("nothing matches %q", pattern)
	}
	return paths
}

// random returns bytes that do not compress.
func random(seed byte, size int) string {
	data := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{seed}).Read(data)
	return string(data)
}

func stream(name string) admin.StreamRef { return admin.StreamRef{Space: "default", Name: name} }
