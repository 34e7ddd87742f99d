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

	"hearth/internal/data/appstate"
)

// homeVariables name the folders in which Hearth, Fyne and graphics drivers keep a user's files.
var homeVariables = []string{
	"HOME", "XDG_CACHE_HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME", "XDG_STATE_HOME",
	"USERPROFILE", "APPDATA", "LOCALAPPDATA",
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

// prepare creates the home folder, and skips the welcome. It also sets up backups into that
// folder, or the window would ask for them. The data folder must have a database.
func (w window) prepare(ctx context.Context) error {
	if err := appstate.WriteJSON(w.data, "window.json", map[string]bool{"welcomed": true}); err != nil {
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
	return appstate.WriteJSON(w.data, "settings.json", map[string]string{"backup_folder": backups, "backup_every": "1d"})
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
