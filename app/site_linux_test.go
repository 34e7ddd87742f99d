package main

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/internal/bucket/buckettest"
)

const (
	backupsURL = "s3://" + buckettest.Name + "/backups"
	contentURL = "s3://" + buckettest.Name + "/content"
)

// A site is a household's network with an uplink to an S3 server. The server has the bucket
// and the key of package buckettest.
type site struct {
	*uplink
	lan                                 apptest.Switch
	passphrase, recoveryFile, recipient string
}

const sitePassphrase = "a passphrase for the test"

func newSite(t *testing.T, lan apptest.Switch, server *uplink) site {
	t.Helper()
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	return site{
		uplink: server, lan: lan, recipient: identity.Recipient().String(),
		passphrase:   putFile(t, dir, "passphrase", []byte(sitePassphrase)),
		recoveryFile: putFile(t, dir, "recovery", []byte(identity.String())),
	}
}

func (s site) endpoint() string { return "http://" + s.addr }

// newComputer returns a computer with its own namespace and no AWS_* variables. It runs the
// program in HEARTH_BIN, if that is set.
func (s site) newComputer(addr string) apptest.Computer {
	s.t.Helper()
	program := os.Getenv("HEARTH_BIN")
	if program == "" {
		program = headlessBinary(s.t)
	}

	c := apptest.NewComputer(s.t, program, s.lan.NewHost(addr))
	s.connect(c.Namespace)
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			c.Env = append(c.Env, name+"=")
		}
	}
	return c
}

// withKey returns c with the bucket's key in its environment.
func withKey(c apptest.Computer) apptest.Computer {
	c.Env = append(c.Env, keyVariables...)
	return c
}

var keyVariables = []string{"AWS_ACCESS_KEY_ID=" + buckettest.KeyID, "AWS_SECRET_ACCESS_KEY=" + buckettest.Secret}

// setBlobStore edits the settings of a stopped relay. An empty url selects the folder blobs.
func (s site) setBlobStore(c apptest.Computer, url string) {
	s.t.Helper()
	s.addSecret(c, "blob_store_key_id", buckettest.KeyID)
	s.addSecret(c, "blob_store_secret", buckettest.Secret)

	settings, err := config.ReadFile(c.Folder)
	if err != nil {
		s.t.Fatal(err)
	}
	settings.BlobStore = &url
	settings.BlobStoreEndpoint = new(s.endpoint())
	if err := settings.Write(c.Folder); err != nil {
		s.t.Fatal(err)
	}
}

func (s site) addSecret(c apptest.Computer, name, value string) {
	s.t.Helper()
	cmd := c.Command("secrets", "add", name)
	cmd.Stdin = strings.NewReader(value)
	if out, err := cmd.CombinedOutput(); err != nil {
		s.t.Fatalf("secrets add: %v: %s", err, out)
	}
}

// sync returns the arguments that sync dir once.
func (s site) sync(dir, stream string) []string {
	return []string{"sync", dir, "--once", "--stream", stream, "--passphrase-file", s.passphrase}
}

// backup returns the arguments of an off-site backup.
func (s site) backup(flags ...string) []string {
	return append([]string{"backup", backupsURL, "--endpoint", s.endpoint(), "--recipient", s.recipient}, flags...)
}

// restore returns the arguments that restore the newest off-site backup.
func (s site) restore() []string {
	return []string{"restore", backupsURL, "--endpoint", s.endpoint(), "--recovery-file", s.recoveryFile}
}

// wantJoin joins a stream from a new directory, compares its files and returns it.
func (s site) wantJoin(c apptest.Computer, stream string, want map[string]string) string {
	s.t.Helper()
	dir := s.t.TempDir()
	c.Run(0, "", s.sync(dir, stream)...)
	wantTree(s.t, dir, want)
	return dir
}

// wantSuccess waits for a command that was started.
func wantSuccess(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	limit := time.AfterFunc(apptest.Timeout, func() { cmd.Process.Kill() })
	defer limit.Stop()
	if err := cmd.Wait(); err != nil {
		t.Fatalf("%v: %v", cmd.Args, err)
	}
}

// killProcess kills a command that was started, and waits for it.
func killProcess(cmd *exec.Cmd) {
	_ = cmd.Process.Kill() // it may have exited
	_ = cmd.Wait()
}

// putFile writes a file and returns its path.
func putFile(t *testing.T, dir, name string, data []byte) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// noise returns data that neither compresses nor repeats.
func noise(size int) []byte {
	data := make([]byte, size)
	rand.Read(data)
	return data
}
