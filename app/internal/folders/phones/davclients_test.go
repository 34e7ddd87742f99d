package phones

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
)

// These tests run real WebDAV clients.

// findClient returns the program in an environment variable, or else name in PATH.
func findClient(t *testing.T, variable, name string) string {
	needtest.Long(t, "needs "+name)
	if path := os.Getenv(variable); path != "" {
		return path
	}
	return needtest.Program(t, name)
}

// npmModules returns the node_modules directory in an environment variable.
func npmModules(t *testing.T, variable string) string {
	dir := os.Getenv(variable)
	needtest.Target(t, "interop-phones", dir)
	return dir
}

// runClient runs a program with an empty home directory, and returns its output.
func runClient(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Dir = t.TempDir()
	cmd.Env = []string{"HOME=" + cmd.Dir, "PATH=" + os.Getenv("PATH"), "TESTS=basic http"}

	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return string(out)
}

func TestLitmus(t *testing.T) {
	t.Parallel()
	litmus := findClient(t, "HEARTH_LITMUS", "litmus")
	h := newHome(t)

	out := runClient(t, litmus, h.url+"/photos/", h.phone.user, h.phone.password)
	if strings.Count(out, " 0 failed") != 2 || strings.Contains(out, "SKIPPED") {
		t.Error(out)
	}
	t.Log(out)
}

// writePhotos writes n files with different dates, in two directories.
func writePhotos(t *testing.T, dir string, n int) {
	random := rand.NewChaCha8([32]byte{})
	for i := range n {
		path := filepath.Join(dir, fmt.Sprint("Été ", 2023+i%2), fmt.Sprintf("IMG %03d+#%%&.jpg", i))
		content := make([]byte, 50_000+i)
		random.Read(content)

		check(t, os.MkdirAll(filepath.Dir(path), 0o700))
		check(t, os.WriteFile(path, content, 0o600))
		check(t, os.Chtimes(path, time.Time{}, time.Unix(1_700_000_000+int64(i)*3601, 0)))
	}
}

func TestRclone(t *testing.T) {
	t.Parallel()
	program := findClient(t, "HEARTH_RCLONE", "rclone")
	h := newHome(t)
	second := joinSecond(h)
	camera := t.TempDir()
	writePhotos(t, camera, 200)
	for name, seconds := range map[string]int64{"undated.jpg": 0, "1969.jpg": -86400} {
		check(t, os.WriteFile(filepath.Join(camera, name), []byte(name), 0o600))
		check(t, os.Chtimes(filepath.Join(camera, name), time.Time{}, time.Unix(seconds, 0)))
	}

	password := strings.TrimSpace(runClient(t, program, "obscure", "--", h.phone.password))
	rclone := func(args ...string) string {
		t.Helper()
		return runClient(t, append([]string{
			program, "--config=" + os.DevNull, "--retries=1", "--low-level-retries=1", "--webdav-vendor=owncloud",
			"--webdav-url=" + h.url, "--webdav-user=" + h.phone.user, "--webdav-pass=" + password,
		}, args...)...)
	}
	wantCamera := func(dir string) {
		t.Helper()
		wantContents(t, dir, contentsOf(camera))
		for name := range contentsOf(camera) {
			want, _ := os.Stat(filepath.Join(camera, name))
			got, err := os.Stat(filepath.Join(dir, name))
			check(t, err)
			if !got.IsDir() && !got.ModTime().Equal(want.ModTime()) {
				t.Fatalf("%s has the date %v, want %v", name, got.ModTime(), want.ModTime())
			}
		}
	}

	rclone("sync", camera, ":webdav:photos")
	awaitReplica(h, second)
	wantCamera(second)
	if out := rclone("sync", "--verbose", camera, ":webdav:photos"); !strings.Contains(out, "nothing to transfer") {
		t.Errorf("second sync: %s", out)
	}

	const first, third = "/Été 2023/IMG 000+#%&.jpg", "/Été 2023/IMG 002+#%&.jpg"
	for _, root := range []string{camera, ":webdav:photos"} {
		rclone("copyto", root+first, root+"/copy.jpg")
		rclone("moveto", root+third, root+"/moved.jpg")
		rclone("purge", root+"/Été 2024")
	}
	awaitReplica(h, second)
	wantCamera(second)

	download := t.TempDir()
	rclone("sync", ":webdav:photos", download)
	wantCamera(download)
}

func TestNpmWebDAV(t *testing.T) {
	t.Parallel()
	modules := npmModules(t, "HEARTH_WEBDAV")
	h := newHome(t)
	second := joinSecond(h)
	h.write("old.md", "old")
	awaitReplica(h, second)

	script, err := filepath.Abs("testdata/webdav.mjs")
	check(t, err)
	runClient(t, "node", script, modules, h.url, h.phone.user, h.phone.password)

	awaitReplica(h, second)
	wantContents(t, second, map[string]string{"old.md": "new", "vault/": "", "vault/é & ü/": "", "vault/é & ü/50% + #1.md": "streamed", "vault/moved.md": "streamed"})
}

func TestJoplin(t *testing.T) {
	t.Parallel()
	program := filepath.Join(npmModules(t, "HEARTH_JOPLIN"), ".bin", "joplin")
	h := newHome(t)
	second := joinSecond(h)
	check(t, os.Mkdir(filepath.Join(h.dir, "Joplin"), 0o700)) // the page's first step

	newProfile := func() (dir string, joplin func(...string) string) {
		dir = t.TempDir()
		settings := fmt.Appendf(nil, `{"locale": "en_GB", "sync.target": 6, "sync.6.path": %q, "sync.6.username": %q}`, h.url+"/Photos/Joplin/", h.phone.user)
		check(t, os.WriteFile(filepath.Join(dir, "settings.json"), settings, 0o600))

		joplin = func(args ...string) string {
			t.Helper()
			out := runClient(t, append([]string{program, "--profile", dir}, args...)...)
			if strings.Contains(strings.ToLower(out), "error") { // a failed sync exits with 0
				t.Fatalf("joplin %q: %s", args, out)
			}
			return out
		}
		joplin("config", "sync.6.password", h.phone.password)
		return dir, joplin
	}
	_, anna := newProfile()
	benDir, ben := newProfile()

	attachment := filepath.Join(t.TempDir(), "receipt.pdf")
	content := strings.Repeat("receipt", 100_000)
	check(t, os.WriteFile(attachment, []byte(content), 0o600))
	anna("mkbook", "Home")
	anna("mknote", "Shopping")
	anna("mknote", "Obsolete")
	anna("attach", "Shopping", attachment)
	anna("sync")

	ben("sync")
	received, _ := filepath.Glob(filepath.Join(benDir, "resources", "*.pdf"))
	if len(received) != 1 || contentsOf(filepath.Dir(received[0]))[filepath.Base(received[0])] != content {
		t.Errorf("attachments = %q", received)
	}
	ben("set", "Shopping", "body", "oat milk")
	ben("rmnote", "--force", "--permanent", "Obsolete")
	ben("sync")

	anna("sync")
	if body, notes := anna("cat", "Shopping"), anna("ls"); !strings.Contains(body, "oat milk") || strings.TrimSpace(notes) != "Shopping" {
		t.Errorf("body = %q, notes = %q", body, notes)
	}

	awaitReplica(h, second)
}
