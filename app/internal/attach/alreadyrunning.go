package attach

import (
	"fmt"

	"hearth/internal/base/cause"
	"hearth/relay"
)

// AlreadyRunning replaces a [*relay.InUseError] with an error that gives the running
// relay's address, if the run file has it. Other errors are returned unchanged.
func AlreadyRunning(folder string, err error) error {
	if !cause.Has[*relay.InUseError](err) {
		return err
	}
	run, readErr := ReadRunFile(folder)
	if readErr != nil || run == nil {
		return err
	}
	hint := "stop it first, or choose another data folder with --data"
	if run.Window {
		hint = "quit the Hearth window first, or choose another data folder with --data"
	}
	kind := "relay"
	if run.Link {
		kind = "link"
	}
	return cause.WithHint(fmt.Errorf("a %s is already running on %s at %s (process %d)", kind, folder, run.URL, run.PID), hint)
}
