package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing/fstest"
	"time"

	"hearth/internal/data/appstate"
	"hearth/relay/relaytest/housetest"
)

// homeVariables name the folders in which Hearth, Fyne and graphics drivers keep a user's files.
var homeVariables = []string{
	"HOME", "XDG_CACHE_HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME", "XDG_STATE_HOME",
	"USERPROFILE", "APPDATA", "LOCALAPPDATA",
}

// recipes holds the files of the synced folder.
var recipes = fstest.MapFS{
	"Bread.txt":    {Data: []byte("500 g flour, 350 g water, 10 g salt, 3 g yeast\n")},
	"Pancakes.txt": {Data: []byte("250 g flour, 500 ml milk, 3 eggs\n")},
}

// window runs Hearth apart from the user's own files and settings.
type window struct {
	program string
	data    string // the data folder
	home    string // replaces the user's home folder
}

// hasDisplay reports whether a window may open. Hearth itself reports a display that does not answer.
func hasDisplay() bool {
	if runtime.GOOS == "windows" || runtime.GOOS == "darwin" {
		return true
	}
	return os.Getenv("DISPLAY") != "" || os.Getenv("WAYLAND_DISPLAY") != ""
}

// prepare creates the home folder with a synced folder, and skips the welcome. It also sets up backups
// there, or the window would ask for them. The data folder must have a database.
func (w window) prepare(ctx context.Context) error {
	if err := appstate.WriteJSON(w.data, "window.json", map[string]bool{"welcomed": true}); err != nil {
		return err
	}

	if err := w.syncFolder(ctx); err != nil {
		return err
	}

	backups := filepath.Join(w.home, "backups")
	if err := os.MkdirAll(backups, 0o700); err != nil {
		return err
	}
	out, err := w.command(ctx, "backup", "--keep", "1", backups).CombinedOutput()
	if err != nil {
		return fmt.Errorf("back up the house: %w\n%s", err, out)
	}
	if out, err := w.command(ctx, "recovery", "decline").CombinedOutput(); err != nil {
		return fmt.Errorf("decline a recovery file: %w\n%s", err, out)
	}
	return appstate.WriteJSON(w.data, "settings.json", map[string]any{"backup_folder": backups, "backup_every": "1d", "backup_accept_same_disk": true})
}

// syncFolder uploads a folder to a temporary relay, because the window reads its list of folders at its start.
func (w window) syncFolder(ctx context.Context) error {
	dir := filepath.Join(w.home, "Recipes")
	if err := os.CopyFS(dir, recipes); err != nil {
		return err
	}

	ctx, stop := context.WithCancel(ctx)
	defer stop()
	relay := w.command(ctx, "serve", "--listen", "127.0.0.1:0")
	relay.Cancel = func() error { return relay.Process.Signal(os.Interrupt) }
	relay.WaitDelay = 10 * time.Second // Windows has no such signal
	if err := relay.Start(); err != nil {
		return err
	}
	defer func() {
		stop()
		_ = relay.Wait() // reports the cancellation
	}()

	for _, args := range [][]string{
		{"append", "shopping", "eggs", "--epoch", "1", "--wait"},
		{"sync", dir, "--once", "--passphrase-file", "-"},
	} {
		cmd := w.command(ctx, args...)
		cmd.Stdin = strings.NewReader(housetest.Passphrase)
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("run hearth %s: %w\n%s", args[0], err, out)
		}
	}
	return appstate.WriteJSON(w.data, "folders.json", []map[string]string{{"dir": dir, "stream": "recipes"}})
}

// run shows the window until the user quits or ctx is done.
func (w window) run(ctx context.Context) error {
	cmd := w.command(ctx, "--listen", "127.0.0.1:0", "--name", "Demo house", "--log-level", "error")
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr

	if err := cmd.Run(); err != nil {
		return fmt.Errorf("run %s: %w", w.program, err)
	}
	return nil
}

// command returns a command of Hearth on the data folder.
func (w window) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, w.program, append(args, "--data", w.data)...) //nolint:gosec // the user's own argument
	cmd.Env = w.environment()
	return cmd
}

// environment returns the user's environment without Hearth's settings, the keyring and the home folder.
func (w window) environment() []string {
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "HEARTH_") })
	env = append(env, "HEARTH_KEYRING=off")

	// By default, an X client finds the display's cookie in the home folder.
	if os.Getenv("XAUTHORITY") == "" {
		env = append(env, "XAUTHORITY="+filepath.Join(os.Getenv("HOME"), ".Xauthority"))
	}

	for _, name := range homeVariables {
		env = append(env, name+"="+w.home) // the last value counts
	}
	return env
}
