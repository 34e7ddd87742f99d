package installtest

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// program stands in for the built program.
const program = "/bin/true"

// newManual returns a folder that stands in for the rendered manual, with one page.
func newManual(t *testing.T, page string) string {
	t.Helper()
	dir := t.TempDir()
	check(t, os.CopyFS(dir, fstest.MapFS{page: {}}))
	return dir
}

// run runs a command in the repository's root, checks its exit code and returns its output.
func run(t *testing.T, code int, env []string, args ...string) string {
	t.Helper()
	cmd := exec.Command(args[0], args[1:]...)
	// MAKEFLAGS would pass on the PREFIX of an outer make, which may be a real installation.
	cmd.Dir, cmd.Env = "../../..", slices.Concat(os.Environ(), []string{"MAKEFLAGS=", "DESTDIR="}, env)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code {
		t.Fatalf("%v: %v, want exit code %d\n%s", args, err, code, out)
	}
	return string(out)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	check(t, err)
	return string(data)
}

func wantText(t *testing.T, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("%q is missing in:\n%s", want, got)
	}
}

func wantFiles(t *testing.T, folder string, want ...string) {
	t.Helper()
	var got []string
	check(t, fs.WalkDir(os.DirFS(folder), ".", func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			got = append(got, path)
		}
		return err
	}))
	if !slices.Equal(got, want) {
		t.Errorf("files = %q, want %q", got, want)
	}
}

func TestInstallAndUninstall(t *testing.T) {
	home := t.TempDir()
	prefix := filepath.Join(home, "apps & more")
	env := []string{"HOME=" + home, "PREFIX=~/apps & more/"}
	const data, unit, entry = "share/hearth/hearth.db", "share/systemd/user/hearth.service", "share/applications/hearth.desktop"
	const manual = "share/doc/hearth/manual"
	const linkUnit = "share/systemd/user/hearth-link.service"
	const syncUnit = "share/systemd/user/hearth-sync.service"
	check(t, os.MkdirAll(prefix+"/share/hearth", 0o700))
	check(t, os.WriteFile(prefix+"/"+data, nil, 0o600))

	wantText(t, run(t, 0, env, "scripts/install.sh", "headless", program, newManual(t, "old/a.html")), "add "+prefix+"/bin to your PATH")
	wantFiles(t, prefix, "bin/hearth", "lib/systemd/system/hearth.service", "share/bash-completion/completions/hearth",
		manual+"/old/a.html", manual+"-files.txt", "share/fish/vendor_completions.d/hearth.fish", data, linkUnit, syncUnit, unit,
		"share/zsh/site-functions/_hearth")
	wantText(t, read(t, prefix+"/"+linkUnit), "\nExecStart=\""+prefix+"/bin/hearth\" link\n")
	wantText(t, read(t, prefix+"/"+syncUnit), "\nExecStart=\""+prefix+"/bin/hearth\" sync --all\n")
	wantText(t, read(t, prefix+"/"+unit), "\nExecStart=\""+prefix+"/bin/hearth\" serve\n")

	run(t, 0, env, "scripts/install.sh", "desktop", program, newManual(t, "docs/b.html"))
	wantText(t, read(t, prefix+"/"+entry), "\nExec=\""+prefix+"/bin/hearth\"\n")
	run(t, 0, nil, prefix+"/bin/hearth")
	wantFiles(t, prefix+"/"+manual, "docs/b.html")

	const notes = manual + "/docs/my notes.txt"
	check(t, os.WriteFile(prefix+"/"+notes, nil, 0o600))
	run(t, 0, env, "make", "uninstall")
	wantFiles(t, prefix, notes, data)
	wantText(t, run(t, 0, env, "make", "uninstall"), "not installed")
}

func TestInstallRefusesSpecialCharacters(t *testing.T) {
	folder := t.TempDir()
	wantText(t, run(t, 1, []string{"PREFIX=" + folder + "/100%"}, "scripts/install.sh", "desktop", program, newManual(t, "docs/b.html")), "PREFIX must not contain")
	wantFiles(t, folder)
}

func TestMissingOrOldGo(t *testing.T) {
	bin := t.TempDir()
	for _, name := range []string{"bash", "dirname", "id", "sed", "sort", "uname"} {
		path, err := exec.LookPath(name)
		check(t, err)
		check(t, os.Symlink(path, filepath.Join(bin, name)))
	}
	path := "PATH=" + bin
	wantText(t, run(t, 2, []string{path}, "make", "run"), "found no go on the PATH.\nInstall it from https://go.dev/dl/")

	// In a module, the go command may switch to another version, or fail to download it.
	const script = `#!/bin/sh
[ -e go.mod ] || SELECTED=${INSTALLED:-go1.22.2}
[ -n "$SELECTED" ] && echo go version $SELECTED linux/arm`
	check(t, os.WriteFile(bin+"/go", []byte(script), 0o700))
	for target, selected := range map[string]string{"test": "go1.22.2", "headless/linux/arm": ""} {
		wantText(t, run(t, 2, []string{path, "SELECTED=" + selected}, "make", target), "found Go 1.22.2 at "+bin+"/go.\n")
	}
	for _, selected := range []string{"go1.100.0", "go1.99rc1", "devel go1.99-0123abc"} {
		run(t, 0, []string{path, "SELECTED=" + selected}, "scripts/check-go.sh")
	}

	// If the download fails, a Go that is recent enough need not be installed again.
	out := run(t, 2, []string{path, "SELECTED=", "INSTALLED=go1.100.0"}, "make", "run")
	wantText(t, out, "Your Go 1.100.0 builds Hearth too")
	wantText(t, out, "export GOTOOLCHAIN=local\n")
}

func TestMissingPackagesWithoutApt(t *testing.T) {
	bin := t.TempDir()
	for name, body := range map[string]string{"gcc": "", "pkg-config": `[ "$2" != "$MISSING" ]`} {
		check(t, os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\n"+body), 0o700))
	}
	run(t, 0, []string{"PATH=" + bin}, "bash", "scripts/build-deps.sh")
	out := run(t, 1, []string{"PATH=" + bin, "MISSING=xrandr"}, "bash", "scripts/build-deps.sh")
	wantText(t, out, "dnf install libXrandr-devel\n")
	wantText(t, out, "pacman -S libxrandr\n")
}
