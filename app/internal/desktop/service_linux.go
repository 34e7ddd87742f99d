//go:build !headless

package desktop

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/adrg/xdg"
)

// userService is the name of the systemd user unit.
const userService = "hearth.service"

// startUserService starts the unit if it is enabled and reports whether it did. At login
// the window and the service start together; if the window opened the relay first, the
// service could not start until the window quit.
func startUserService(ctx context.Context) bool {
	enabled := slices.ContainsFunc([]string{xdg.ConfigHome, "/etc"}, func(config string) bool {
		_, err := os.Lstat(filepath.Join(config, "systemd", "user", "default.target.wants", userService))
		return err == nil
	})
	if !enabled {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	return exec.CommandContext(ctx, "systemctl", "--user", "start", userService).Run() == nil
}
