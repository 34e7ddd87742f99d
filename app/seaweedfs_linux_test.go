package main

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/bucket/buckettest"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/problem"
	"hearth/relay/protocol"
)

// seaweedFS is a site whose server is a real SeaweedFS, on the loopback of its own namespace.
// Tests inspect the bucket with rclone, which shares no code with Hearth's client.
type seaweedFS struct {
	site
	port    int
	dir     string
	process *exec.Cmd
	log     bytes.Buffer
}

// seaweedFSCount gives each server its own ports. A namespace does not separate servers with
// equal ports, because their parts connect through sockets in /tmp that are named after them.
var seaweedFSCount atomic.Int64

// startSeaweedFS runs the program in HEARTH_WEED until the test ends, or skips the test.
func startSeaweedFS(t *testing.T) *seaweedFS {
	t.Helper()
	needtest.Target(t, "interop", os.Getenv("HEARTH_WEED"))
	needtest.Target(t, "interop", os.Getenv("HEARTH_RCLONE"))

	lan := apptest.NewSwitch(t)
	port := 10_000 + 4*((16*os.Getpid()+int(seaweedFSCount.Add(1)))%2000)
	server := &uplink{t: t, namespace: lan.Namespace, addr: fmt.Sprint("127.0.0.1:", port)}
	s := &seaweedFS{site: newSite(t, lan, server), port: port, dir: t.TempDir()}
	s.start()
	t.Cleanup(func() {
		s.kill()
		if t.Failed() {
			t.Logf("weed:\n%s", &s.log)
		}
	})
	apptest.Eventually(t, "SeaweedFS stores an object", func() bool {
		return s.rcloneCommand("touch", "--timeout=10s", "--retries=1", "--low-level-retries=1", rclonePath("s3://"+buckettest.Name+"/ready")).Run() == nil
	})
	return s
}

// start returns before the server is ready.
func (s *seaweedFS) start() {
	s.t.Helper()
	s.process = apptest.CommandIn(s.namespace, "../scripts/seaweedfs.sh", os.Getenv("HEARTH_WEED"), s.dir, strconv.Itoa(s.port))
	const oneVolume = "WEED_MASTER_VOLUME_GROWTH_COPY_1=1" // a new server fails uploads while it creates several
	s.process.Env = append([]string{"PATH=" + os.Getenv("PATH"), oneVolume}, keyVariables...)
	s.process.Stderr = &s.log
	if err := s.process.Start(); err != nil {
		s.t.Fatal(err)
	}
}

func (s *seaweedFS) kill() {
	killProcess(s.process)
	for i := range 4 {
		sockets, _ := filepath.Glob(fmt.Sprintf("/tmp/seaweedfs-*-[12]%04d.sock", (s.port+i)%10_000)) // the pattern is valid
		for _, socket := range sockets {
			os.Remove(socket)
		}
	}
}

func (s *seaweedFS) rcloneCommand(args ...string) *exec.Cmd {
	cmd := apptest.CommandIn(s.namespace, append([]string{os.Getenv("HEARTH_RCLONE")}, args...)...)
	cmd.Env = []string{
		"RCLONE_CONFIG=" + os.DevNull, "RCLONE_S3_PROVIDER=SeaweedFS", "RCLONE_S3_ENDPOINT=" + s.endpoint(),
		"RCLONE_S3_ACCESS_KEY_ID=" + buckettest.KeyID, "RCLONE_S3_SECRET_ACCESS_KEY=" + buckettest.Secret,
	}
	return cmd
}

// rclone runs rclone and returns its output.
func (s *seaweedFS) rclone(args ...string) string {
	s.t.Helper()
	var stderr bytes.Buffer
	cmd := s.rcloneCommand(args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		s.t.Fatalf("rclone %v: %v: %s", args, err, &stderr)
	}
	return string(out)
}

// listContent returns the name, size and time of each object under contentURL.
func (s *seaweedFS) listContent() string {
	s.t.Helper()
	return s.rclone("lsf", "--recursive", "--files-only", "--format=pst", rclonePath(contentURL))
}

func rclonePath(url string) string { return ":s3:" + strings.TrimPrefix(url, "s3://") }

// A transfer of videoSize has eight blobs. By midway bytes, some of them are complete.
const (
	videoSize = 64 << 20
	midway    = 40 << 20
)

// newVideos returns a directory with a file of size bytes.
func newVideos(t *testing.T, size int) string {
	t.Helper()
	dir := t.TempDir()
	putFile(t, dir, "video.mp4", noise(size))
	return dir
}

// restartDuring starts a command, kills the server once size bytes are transferred, calls
// whileDown and starts the server again. It returns what [apptest.Computer.Start] does.
//
// The server stays down until the command has printed notice, if that is not empty. A command
// may get through a shorter outage without a word.
func (s *seaweedFS) restartDuring(c apptest.Computer, args []string, size int64, notice string, whileDown func()) (cmd *exec.Cmd, prints func(string)) {
	s.t.Helper()
	s.interrupt(size, func() { cmd, prints = c.Start(args...) }, s.kill)
	whileDown()
	prints(notice)
	s.start()
	return cmd, prints
}

func TestSeaweedFSRestartDuringBackupAndRestore(t *testing.T) {
	t.Parallel()
	forEachStore(t, func(t *testing.T, blobStore string) {
		s := startSeaweedFS(t)
		home := s.newComputer(apptest.HomeAddr)
		size := int64(midway)
		if blobStore != "" {
			s.setBlobStore(home, blobStore)
			size *= 2 // each blob comes down first
		}
		relay, _ := startShared(home)
		videos := newVideos(t, videoSize)
		home.Run(0, "", s.sync(videos, "videos")...)

		backup, _ := s.restartDuring(withKey(home), s.backup(), size, "", func() {
			home.Run(0, "", "publish", "door", `{"type":"bell"}`)
		})
		wantSuccess(t, backup)
		home.Run(0, "", "verify")
		stopGracefully(t, relay)

		// Only the backup is left.
		if blobStore != "" {
			s.rclone("delete", rclonePath(blobStore))
		}
		restored := s.newComputer("10.78.0.2")
		restore, _ := s.restartDuring(withKey(restored), s.restore(), midway, "", func() {})
		wantSuccess(t, restore)
		if blobStore != "" {
			withKey(restored).Run(0, blobStore+" now belongs", "takeover")
		}
		startShared(restored)
		s.wantJoin(restored, "videos", treeSums(t, videos))
	})
}

func TestSeaweedFSRestartDuringSync(t *testing.T) {
	t.Parallel()
	s := startSeaweedFS(t)
	home := s.newComputer(apptest.HomeAddr)
	s.setBlobStore(home, contentURL)
	startShared(home)
	laptop := s.newComputer("10.78.0.2")
	_, linkPrints := laptop.Start("link", pairingCode(t, home), "--relay", apptest.HomeAddr)
	linkPrints("msg=connected")

	album := newAlbum(t, home)
	photo := noise(1000)
	album.want(http.MethodPut, photo, photo, http.StatusOK, "")
	whileDown := func() {
		laptop.Run(0, "", "publish", "door", `{"type":"bell"}`)
		laptop.Run(0, "bell", "follow", "door", "--once")
		album.want(http.MethodGet, photo, nil, http.StatusServiceUnavailable, string(protocol.Busy))
		album.want(http.MethodPut, photo, photo, http.StatusServiceUnavailable, string(protocol.Busy))
		awaitStatus(t, home, string(problem.BlobsOffline), true)
	}

	videos := newVideos(t, videoSize)
	sync := func(c apptest.Computer, dir, result string) {
		t.Helper()
		args := slices.DeleteFunc(s.sync(dir, "videos"), func(arg string) bool { return arg == "--once" }) // which does not retry
		_, prints := s.restartDuring(c, args, midway, "retrying", whileDown)
		prints(result)
	}
	sync(home, videos, "1 change sent")
	joined := t.TempDir()
	sync(laptop, joined, "1 received")
	wantTree(t, joined, treeSums(t, videos))

	awaitStatus(t, home, string(problem.BlobsOffline), false)
	home.Run(0, "", "verify")
}

// A put that is cut off or has the wrong hash neither creates nor replaces an object. The
// blobs are larger than the chunks in which SeaweedFS stores an upload.
func TestSeaweedFSFailedPuts(t *testing.T) {
	t.Parallel()
	s := startSeaweedFS(t)
	home := s.newComputer(apptest.HomeAddr)
	s.setBlobStore(home, contentURL)
	startShared(home)

	album := newAlbum(t, home)
	stored := noise(12 << 20)
	album.want(http.MethodPut, stored, stored, http.StatusOK, "")
	before := s.listContent()

	for _, blob := range [][]byte{stored, noise(len(stored))} {
		for _, size := range []int{0, 1, 8 << 20, len(blob) - 1} {
			album.want(http.MethodPut, blob, blob[:size], http.StatusBadRequest, string(protocol.BadRequest))
			if status, _ := album.send(http.MethodPut, album.path(blob), len(blob), blob[:size]); status == http.StatusOK {
				t.Errorf("a put that ended after %d bytes succeeded", size)
			}
		}
		album.want(http.MethodPut, blob, noise(len(blob)), http.StatusBadRequest, string(protocol.BadRequest))
	}

	album.want(http.MethodGet, stored, nil, http.StatusOK, string(stored))
	home.Run(0, "", "verify")
	if after := s.listContent(); after != before {
		t.Errorf("the bucket has changed from\n%sto\n%s", before, after)
	}
}

// rclone moves the blobs into the bucket and back. An incomplete copy changes nothing.
func TestSeaweedFSMoveWithRclone(t *testing.T) {
	t.Parallel()
	s := startSeaweedFS(t)
	home := s.newComputer(apptest.HomeAddr)
	blobs := filepath.Join(home.Folder, "blobs")
	relay, _ := startShared(home)
	videos := newVideos(t, 20<<20)
	home.Run(0, "", s.sync(videos, "videos")...)
	stopGracefully(t, relay)

	paths, err := filepath.Glob(filepath.Join(blobs, "*", "*", "*"))
	if err != nil || len(paths) < 2 {
		t.Fatalf("blobs: %q, %v", paths, err)
	}
	exclude := "--exclude=" + filepath.Base(paths[0])

	s.rclone("copy", exclude, blobs, rclonePath(contentURL))
	before := s.listContent()
	s.setBlobStore(home, contentURL)
	relay, _ = startShared(home)
	awaitStatus(t, home, "lacks 1 of", true)
	photo := noise(1000)
	album := newAlbum(t, home)
	album.want(http.MethodPut, photo, photo, http.StatusServiceUnavailable, string(protocol.Busy))
	home.Run(1, "lacks 1 of", "verify")
	stopGracefully(t, relay)
	if after := s.listContent(); after != before {
		t.Errorf("the bucket has changed from\n%sto\n%s", before, after)
	}

	s.rclone("copy", blobs, rclonePath(contentURL))
	if err := os.RemoveAll(blobs); err != nil {
		t.Fatal(err)
	}
	relay, _ = startShared(home)
	s.wantJoin(home, "videos", treeSums(t, videos))
	putFile(t, videos, "second.mp4", noise(1e6))
	home.Run(0, "", s.sync(videos, "videos")...)
	stopGracefully(t, relay)

	s.rclone("copy", exclude, rclonePath(contentURL), blobs)
	s.setBlobStore(home, "")
	home.Run(1, "missing", "verify")

	s.rclone("copy", rclonePath(contentURL), blobs)
	s.kill()
	startShared(home)
	home.Run(0, "", "verify")
	s.wantJoin(home, "videos", treeSums(t, videos))
}

// A large archive is uploaded in parts, and the next backup discards those of a killed one. A
// copy of the prefix is a backup folder.
func TestSeaweedFSMultipartArchive(t *testing.T) {
	t.Parallel()
	s := startSeaweedFS(t)
	home := withKey(s.newComputer(apptest.HomeAddr))
	relay, _ := startShared(home)
	const entriesSize = 36 << 20
	inEntries := newVideos(t, entriesSize)
	createFormat1 := home.Command("append", "entries", "--whole")
	createFormat1.Stdin = bytes.NewReader(keyEntry(sitePassphrase))
	if out, err := createFormat1.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	home.Run(0, "", s.sync(inEntries, "entries")...)
	inBlobs := newVideos(t, 1<<20)
	home.Run(0, "", s.sync(inBlobs, "blobs")...)
	stopGracefully(t, relay)

	// Both copies of the packs are uploaded before the archive.
	var backup *exec.Cmd
	s.interrupt(2*entriesSize+20<<20, func() { backup, _ = home.Start(s.backup()...) }, func() { killProcess(backup) })
	unfinished := func() bool {
		return strings.Contains(s.rclone("backend", "list-multipart-uploads", rclonePath(backupsURL)), "UploadId")
	}
	if !unfinished() {
		t.Fatal("the killed backup has left no upload")
	}

	home.Run(0, "backed up", s.backup()...)
	if unfinished() {
		t.Error("the unfinished upload remains")
	}

	folder := t.TempDir()
	s.rclone("copy", rclonePath(backupsURL), folder)
	files, err := filepath.Glob(filepath.Join(folder, "*.backup.age*"))
	if err != nil || len(files) != 2 {
		t.Fatalf("found %q, %v; want one backup and its list", files, err)
	}

	fromBucket := s.newComputer("10.78.0.2")
	withKey(fromBucket).Run(0, "restored", s.restore()...)
	s.kill()
	fromFile := s.newComputer("10.78.0.3")
	fromFile.Run(0, "restored", "restore", files[0], "--recovery-file", s.recoveryFile)
	for _, c := range []apptest.Computer{fromBucket, fromFile} {
		relay, _ := startShared(c)
		s.wantJoin(c, "entries", treeSums(t, inEntries))
		s.wantJoin(c, "blobs", treeSums(t, inBlobs))
		stopGracefully(t, relay)
	}
}

// An album is a stream for blob requests to the relay on a computer.
type album struct {
	t         *testing.T
	namespace string
	identity  []byte
}

func newAlbum(t *testing.T, c apptest.Computer) album {
	t.Helper()
	a := album{t: t, namespace: c.Namespace}
	batch := []byte("\xa2\x00\x01\x01\x81\x45hello")
	status, response := a.send(http.MethodPost, "/v1/streams/album/entries", len(batch), batch)
	if status != http.StatusOK {
		t.Fatalf("append: status %d: %q", status, response)
	}
	a.identity = response[3:19] // as in docs/protocol/blobs.md
	return a
}

func (a album) path(blob []byte) string {
	return fmt.Sprintf("/blobs/v1/streams/album/%x/%x", a.identity, sha256.Sum256(blob))
}

// want sends a request for a blob's ID, and checks the status and a part of the response.
func (a album) want(method string, blob, body []byte, status int, text string) {
	a.t.Helper()
	got, response := a.send(method, a.path(blob), len(body), body)
	if got != status || !strings.Contains(string(response), text) {
		a.t.Fatalf("%s of %d bytes: got %d %.200q, want %d %.200q", method, len(body), got, response, status, text)
	}
}

// send sends a request that announces length bytes. It is cut off if body is shorter.
func (a album) send(method, path string, length int, body []byte) (status int, content []byte) {
	a.t.Helper()
	const addr = "127.0.0.1:2451"
	conn, err := dialIn(a.namespace, addr)
	if err != nil {
		a.t.Fatal(err)
	}
	defer conn.Close()

	const format = "%s %s HTTP/1.1\r\nHost: %s\r\nContent-Type: application/cbor\r\nContent-Length: %d\r\n\r\n%s"
	_, err = fmt.Fprintf(conn, format, method, path, addr, length, body)
	if err == nil && len(body) < length {
		err = conn.(*net.TCPConn).CloseWrite()
	}
	if err != nil {
		a.t.Fatal(err)
	}

	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		a.t.Fatal(err)
	}
	defer response.Body.Close()

	content, err = io.ReadAll(response.Body)
	if err != nil {
		a.t.Fatal(err)
	}
	return response.StatusCode, content
}
