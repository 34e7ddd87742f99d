package synccmd

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/relay/backup/recovery"
)

// chooseRecoveryFile covers the folders of a data folder, and returns the file's path and public key.
func chooseRecoveryFile(t *testing.T, data string) (path, publicKey string) {
	path = filepath.Join(t.TempDir(), "recovery.txt")
	file, err := recovery.Generate()
	check(t, err)
	check(t, file.Create(path))

	_, err = localrelay.ChooseRecoveryKey(t.Context(), data, file.PublicKey(""))
	check(t, err)
	return path, file.PublicKey("")
}

func TestJoinByRecoveryFileAsksInTerminal(t *testing.T) {
	data := startRelay(t, "{}")
	stream := foldersync.SavedStream(foldersync.StateDir(data, addFolder(t, data)))
	path, _ := chooseRecoveryFile(t, data)
	keyboard := useTerminal(t)

	c := Sync{Dir: t.TempDir(), Stream: stream, Once: true, RecoveryFile: path}
	for _, answer := range []string{"n", "y"} {
		fmt.Fprintln(keyboard, answer)
		var out strings.Builder
		err := c.sync(t.Context(), data, newPrinter(&out, os.Stderr))

		left, _ := os.ReadDir(c.Dir)
		yes := answer == "y"
		if !strings.Contains(out.String(), "Created by ") || (err == nil) != yes || (len(left) > 0) != yes {
			t.Errorf("answer %q: output %q, error %v, files %v", answer, &out, err, left)
		}
	}
}

func TestMoveAsksWhetherRecoveryFileWasLost(t *testing.T) {
	keyboard := useTerminal(t)
	for answer, wantLost := range map[string]bool{"n": false, "y": true} {
		data := startRelay(t, "{}")
		dir := addFolder(t, data)
		_, publicKey := chooseRecoveryFile(t, data)

		passphrase := filepath.Join(t.TempDir(), "passphrase")
		check(t, os.WriteFile(passphrase, []byte("another long passphrase"), 0o600))
		fmt.Fprintln(keyboard, answer)
		c := Sync{Dir: dir, MoveTo: new("moved"), Once: true, PassphraseFile: passphrase}
		check(t, c.sync(t.Context(), data, newPrinter(io.Discard, os.Stderr)))

		if _, err := localrelay.ChooseRecoveryKey(t.Context(), data, publicKey); (err != nil) != wantLost {
			t.Errorf("answer %q: choosing the file again: %v", answer, err)
		}
	}
}
