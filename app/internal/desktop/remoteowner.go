//go:build !headless

package desktop

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"

	"github.com/alecthomas/kong"

	"hearth/app/internal/attach"
	"hearth/app/internal/autostart"
	"hearth/app/internal/server"
	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
)

// errNoService reports that the service of an attached window has stopped.
var errNoService = errors.New("the service is not running")

// remoteOwner is the [admin.Owner] of a relay that runs as a separate service. It reconnects
// after restarts. Only the start-at-login setting is handled locally.
type remoteOwner struct {
	*adminhttp.Client
	login *autostart.Manager
}

// newRemoteOwner returns the [admin.Owner] of the relay on a data folder. The caller must
// close it.
func newRemoteOwner(folder string, login *autostart.Manager) *remoteOwner {
	return &remoteOwner{attach.Track(folder, errNoService), login}
}

// Settings returns the relay's settings and the local start-at-login setting.
func (c *remoteOwner) Settings(ctx context.Context) (admin.Values, error) {
	v, err := c.Client.Settings(ctx)
	v.Login = c.login.Value()
	return v, err
}

// Change applies the start-at-login setting locally and sends the rest to the relay.
func (c *remoteOwner) Change(ctx context.Context, change admin.Change) (string, error) {
	login := change.Login
	change.Login = nil
	if login != nil {
		before := c.login.Value().Value
		if err := c.login.Set(*login); err != nil {
			return "", err
		}
		if change == (admin.Change{}) {
			return server.DesktopSummary(admin.DesktopChange{Login: login}), nil
		}
		summary, err := c.Client.Change(ctx, change)
		if err != nil {
			err = errors.Join(err, c.login.Set(before))
		}
		return summary, err
	}
	summary, err := c.Client.Change(ctx, change)
	if tray := change.Tray; err == nil && tray != nil && !*tray {
		summary = "Closing the window now quits it; the relay keeps running."
	}
	return summary, err
}

// serviceDownHint returns the advice shown when the service does not respond.
func serviceDownHint() string {
	const begin, end = "Restart the service", " and this window will reconnect. Or quit and start Hearth again to run the relay in the window."
	if runtime.GOOS == "linux" {
		return begin + " (with systemd: “systemctl --user start hearth”)" + end
	}
	return begin + end
}

// rejectUnusedFlags returns an error for flags that only apply when starting a relay, so
// that they are not silently ignored.
func rejectUnusedFlags(command *kong.Context, run *attach.RunFile) error {
	var unused []string
	for _, p := range command.Path {
		if p.Flag == nil {
			continue
		}
		switch p.Flag.Name {
		case "listen", "port", "share", "open", "tls-cert", "tls-key", "name", "interface", "advertise-address", "host":
			unused = append(unused, "--"+p.Flag.Name)
		}
	}
	if len(unused) == 0 {
		return nil
	}
	return cause.WithHint(
		fmt.Errorf("%s would have no effect: the relay is already running as a service at %s", strings.Join(unused, " "), run.URL),
		`run "hearth" without these flags; most of them can be changed in Settings`,
	)
}
