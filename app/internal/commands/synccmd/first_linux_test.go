package synccmd

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/testutil/ttytest"
)

// useTerminal makes standard input a terminal, and returns its keyboard.
func useTerminal(t *testing.T) io.Writer {
	keyboard, tty := ttytest.Open(t)
	stdin := os.Stdin
	os.Stdin = tty
	t.Cleanup(func() { os.Stdin = stdin })
	return keyboard
}

func TestFirstSyncAsksInTerminal(t *testing.T) {
	data := startRelay(t, "{}")
	keyboard := useTerminal(t)
	for _, action := range []string{"Creating the stream", "Joining the stream"} {
		c := Sync{Dir: t.TempDir(), Stream: "notes", Once: true, PassphraseFile: passphraseFile(t)}
		for _, answer := range []string{"", "n", "y"} { // a declined stream is still missing for the next answer
			fmt.Fprintln(keyboard, answer)
			var out strings.Builder
			err := c.sync(t.Context(), data, newPrinter(&out, os.Stderr))

			left, _ := os.ReadDir(c.Dir)
			_, stateErr := os.Stat(foldersync.StateDir(data, c.Dir))
			yes := answer == "y"
			if !strings.Contains(out.String(), action) || (err == nil) != yes || (len(left) > 0) != yes || (stateErr == nil) != yes {
				t.Errorf("answer %q: output %q, error %v, files %v, state: %v", answer, &out, err, left, stateErr)
			}
		}
	}
	addFolder(t, data) // with --yes, nothing is read
}
