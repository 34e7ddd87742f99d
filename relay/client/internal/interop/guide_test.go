package interop

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// guideBlock returns the first code block in a language from docs/apps/rust.md.
func guideBlock(t *testing.T, language string) string {
	t.Helper()
	page, err := os.ReadFile("../../../../docs/apps/rust.md")
	check(t, err)

	unindented := strings.ReplaceAll(string(page), "\n   ", "\n")
	match := regexp.MustCompile("(?s)```" + language + "\n(.*?)```").FindStringSubmatch(unindented)
	if match == nil {
		t.Fatalf("the guide has no %s block", language)
	}
	return match[1]
}

// newGuideCrate returns a folder with the guide's program. It takes the manifest and the lock file
// of the Rust device, so that cargo reuses the device's dependencies.
func newGuideCrate(t *testing.T) string {
	t.Helper()
	manifest, err := os.ReadFile("device/Cargo.toml")
	check(t, err)
	lock, err := os.ReadFile("device/Cargo.lock")
	check(t, err)
	if !strings.Contains(string(manifest), guideBlock(t, "toml")) {
		t.Fatal("the guide's dependencies differ from those of the Rust device")
	}

	dir := t.TempDir()
	check(t, os.MkdirAll(filepath.Join(dir, "src", "bin"), 0o700))
	check(t, os.WriteFile(filepath.Join(dir, "Cargo.toml"), manifest, 0o600))
	check(t, os.WriteFile(filepath.Join(dir, "Cargo.lock"), lock, 0o600))
	check(t, os.WriteFile(filepath.Join(dir, "src", "bin", "notes.rs"), []byte(guideBlock(t, "rust")), 0o600))
	return dir
}

func TestRustGuide(t *testing.T) {
	const passphrase = "four or more random words"
	r := startRelay(t, "hearth", t.TempDir())
	crate := newGuideCrate(t)
	run := func(args ...string) (string, error) {
		cmd := exec.CommandContext(t.Context(), "cargo", append([]string{"run", "--quiet", "--release", "--locked", "--"}, args...)...)
		cmd.Dir = crate
		cmd.Env = append(os.Environ(), "RELAY="+r.URL, "ACCESS_KEY="+r.AccessKey, "PASSPHRASE="+passphrase)
		out, err := cmd.CombinedOutput()
		return string(out), err
	}

	if out, err := run("laptop.db", "buy milk"); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if out, err := run("desktop.db", "water the plants"); err != nil || out != guideBlock(t, "text") {
		t.Fatalf("got %q, %v; want the guide's output", out, err)
	}
	if out, err := run("laptop.db"); err != nil || out != "3 water the plants\n" {
		t.Fatalf("without a note: got %q, %v", out, err)
	}

	updated := r.options(t, "notes", passphrase)
	updated.Epoch = 2
	device(goDevice).must(t, updated, command{push: []string{"new"}, group: 1})
	if out, err := run("laptop.db", "pay the rent"); err == nil || !strings.Contains(out, "EpochBehind") {
		t.Fatalf("an outdated app: got %q, %v", out, err)
	}
}
