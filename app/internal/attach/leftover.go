package attach

import (
	"fmt"
	"os"
	"sync"

	"hearth/app/internal/config"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
)

// A linked data folder can still hold the database of a relay that has moved away. That leftover
// data has the same labels and IDs as the real data, so a change to it would look like a success.

// ResumeHint says how to resume or end the stopped link of a data folder.
func ResumeHint(folder string) string {
	return `resume the link with "` + config.Command(folder, "link") + `" or in the window, or end it with "` + config.Command(folder, "link --disconnect") + `"`
}

// leftoverNote limits the note to one per command, which may open its relay several times.
var leftoverNote sync.Once

// RefuseLeftover returns an error if a data folder is linked. Call it when no process has answered on the folder.
func RefuseLeftover(folder string) error {
	if !config.HasLink(folder) {
		return nil
	}
	return cause.WithHint(fmt.Errorf("%s is linked to another computer's relay, but the link is not running", folder), ResumeHint(folder))
}

// NoteLeftover is like [RefuseLeftover] for a command that may use the leftover data.
func NoteLeftover(folder string) {
	if !config.HasLink(folder) {
		return
	}
	leftoverNote.Do(func() {
		fmt.Fprintf(os.Stderr, "hearth: the link is not running, so this command uses this computer's own data, not the linked relay\n        %s\n", escape.TerminalText(ResumeHint(folder)))
	})
}

// NotRunning returns the error of a command that finds no relay on a data folder. The hint applies
// unless the folder is linked.
func NotRunning(folder, hint string) error {
	if err := RefuseLeftover(folder); err != nil {
		return err
	}
	return cause.WithHint(fmt.Errorf("no relay is running on %s", folder), hint)
}
