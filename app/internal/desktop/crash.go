//go:build !headless

package desktop

import (
	"encoding/json"
	"log/slog"
	"os"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/admin/computer"
)

const (
	// crashVariable passes a crash to the next process.
	crashVariable = "_HEARTH_WINDOW_CRASH"

	// crashPeriod is the time within which a second crash gives up the window.
	crashPeriod = 10 * time.Minute

	// maxCause limits the text of a panic in the variable, in bytes.
	maxCause = 500
)

// crash is a panic in the window's toolkit. The zero value is none.
//
// A process can run the toolkit only once, so Hearth closes the relay and starts again, hidden.
// After a repeated crash, the new process does not touch the toolkit, and so has no tray either.
// It serves until a later start asks it to quit.
//
// Each callback recovers from its own panic, which is no crash. A panic in another goroutine, or a
// fault in the graphics driver, still ends the process.
type crash struct {
	Cause    string    `json:"cause"`
	Time     time.Time `json:"time"`
	Repeated bool      `json:"repeated"`
	Port     uint16    `json:"port"` // the port that has replaced the port of a flag or the environment
}

// takeCrash returns the crash after which this process was started. No other program inherits it.
func takeCrash() (c crash) {
	_ = json.Unmarshal([]byte(os.Getenv(crashVariable)), &c) // usually it is not set
	_ = os.Unsetenv(crashVariable)
	return c
}

// followedBy returns the next crash.
func (c crash) followedBy(panicked *computer.WindowPanic, now time.Time) crash {
	return crash{
		Cause:    escape.Truncate(panicked.Err.Error(), maxCause),
		Time:     now,
		Repeated: now.Sub(c.Time).Abs() < crashPeriod,
	}
}

// announce notifies the owner of c. That can take seconds, so the relay should still run.
func (c crash) announce(panicked *computer.WindowPanic) {
	text := "Hearth restarts in the background, and keeps syncing. Open the window again when you need it."
	if c.Repeated {
		text = "Hearth keeps syncing, but without its window, its tray icon and its notifications. Start Hearth again to get them back."
	}

	slog.Error("restarting", "error", panicked, "window", !c.Repeated)
	if err := panicked.Notify("Hearth's window has crashed", text); err != nil {
		slog.Warn("cannot show a notification", "error", err)
	}
}

// restart runs this program again with the same arguments, and with env. It returns nil only if a new process does that.
func restart(c crash, env []string) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}

	value, err := json.Marshal(c)
	if err != nil {
		return err
	}

	return replaceProcess(program, append(env, crashVariable+"="+string(value)))
}
