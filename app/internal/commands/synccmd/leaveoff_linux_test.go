package synccmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/folders/foldersync"
)

func TestFailedBackupAndForgetAskInTerminal(t *testing.T) {
	unplugged := filepath.Join(t.TempDir(), "unplugged")
	data := startRelay(t, fmt.Sprintf(`{"backup_folder": %q, "backup_every": "24h"}`, unplugged))
	dir := addFolder(t, data)
	film := filepath.Join(dir, "Videos", "film")
	check(t, os.Mkdir(filepath.Dir(film), 0o700))
	check(t, os.WriteFile(film, []byte("film"), 0o600))

	keyboard := useTerminal(t)
	for _, answer := range []string{"n", "y"} {
		fmt.Fprintf(keyboard, "y\n%s\n", answer)
		var out strings.Builder
		c := Sync{Dir: dir, Once: true, LeaveOff: []string{"Videos"}}
		err := c.sync(t.Context(), data, newPrinter(&out, os.Stderr))

		_, gone := os.Stat(film)
		if yes := answer == "y"; (err == nil) != yes || (gone != nil) != yes {
			t.Fatalf("answer %q: output %q, error %v, film: %v", answer, &out, err, gone)
		}
	}

	c := Sync{Dir: dir}
	fmt.Fprint(keyboard, "n\ny\n")
	if err := c.forget(t.Context(), data, io.Discard); !errors.Is(err, errDeclined) {
		t.Fatalf("a declined removal: %v", err)
	}
	_, _, err := foldersync.SyncedStream(foldersync.StateDir(data, dir))
	check(t, err)
	check(t, c.forget(t.Context(), data, io.Discard))
}
