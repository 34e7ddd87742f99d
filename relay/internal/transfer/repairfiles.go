package transfer

import (
	"bufio"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/rogpeppe/go-internal/robustio"

	"hearth/relay/durable"
)

// A repair stages what it cannot keep in these files. They end up beside the damaged database.
const (
	savedEntriesFile = "cut-entries.jsonl"
	savedRulesFile   = "lost-rules.jsonl"
)

// savedFile is a file that its first write creates.
type savedFile struct {
	path string
	file *os.File
	out  *bufio.Writer
}

func (f *savedFile) Write(p []byte) (int, error) {
	if f.file == nil {
		file, err := os.OpenFile(f.path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return 0, err
		}
		f.file = file
		f.out = bufio.NewWriter(file)
	}
	return f.out.Write(p)
}

// close syncs and closes the file, if it was created.
func (f *savedFile) close() error {
	if f.file == nil {
		return nil
	}

	flushErr := f.out.Flush()
	syncErr := f.file.Sync()
	closeErr := f.file.Close()
	return errors.Join(flushErr, syncErr, closeErr)
}

// existingFile returns the path of a file, or "" if it is missing.
func existingFile(dir, name string) string {
	path := filepath.Join(dir, name)
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	return path
}

// moveSavedFiles moves the files that a repair has saved, if any. It can be repeated.
func moveSavedFiles(ready, aside string) error {
	for _, name := range []string{savedEntriesFile, savedRulesFile} {
		path := existingFile(ready, name)
		if path == "" {
			continue
		}

		if err := durable.MakeFolder(aside); err != nil {
			return err
		}
		if err := robustio.Rename(path, filepath.Join(aside, name)); err != nil {
			return err
		}
		if err := durable.SyncFolder(aside); err != nil {
			return err
		}
	}
	return nil
}
