package maintenance

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/rogpeppe/go-internal/robustio"

	"hearth/internal/base/durable"
	"hearth/internal/base/escape"
	"hearth/relay/admin"
)

// A repair stages what it cannot keep in these files. They end up beside the damaged database.
const (
	savedEntriesFile = "cut-entries.jsonl"
	savedRulesFile   = savedPrefix + "rules.jsonl"

	// savedPrefix starts the name of each file with definitions.
	savedPrefix = "lost-"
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

// savedDefinition is a line that [sqlite.Repair] writes for a lost rule, schedule or event type.
type savedDefinition struct {
	Kind       string          `json:"kind"`
	Space      string          `json:"space"`
	Name       string          `json:"name"`
	Definition json.RawMessage `json:"definition"`
}

// stageDefinitions writes the lost definitions as files for the commands that add them: a file with
// the rules and schedules of each space, and a file for each event type.
func (r *repairJob) stageDefinitions(lines io.Reader) error {
	contents := make(map[string][]byte)
	rulesFiles := make(map[string]string) // by space
	for in := json.NewDecoder(lines); in.More(); {
		var d savedDefinition
		if err := in.Decode(&d); err != nil {
			return err
		}

		if d.Kind == "event_type" {
			name := fmt.Sprintf("%stype-%d.json", savedPrefix, len(contents)-len(rulesFiles)+1)
			r.definitions = append(r.definitions, admin.SavedDefinitions{Space: d.Space, Type: d.Name, File: name})
			contents[name] = d.Definition
			continue
		}

		name := rulesFiles[d.Space]
		if name == "" {
			name = rulesFileName(len(rulesFiles) + 1)
			rulesFiles[d.Space] = name
			r.definitions = append(r.definitions, admin.SavedDefinitions{Space: d.Space, File: name})
		}
		contents[name] = append(contents[name], withoutStart(d.Definition)...)
	}

	for name, content := range contents {
		if err := durable.WriteFile(filepath.Join(r.stagingDir(), name), content); err != nil {
			return err
		}
	}
	return nil
}

// addCommand returns the command that adds saved definitions to the relay with the data folder dir.
func addCommand(dir string, d admin.SavedDefinitions) string {
	quote := func(word string) string { return escape.ShellWord(runtime.GOOS, word) }
	flags := "--data " + quote(dir) + " --space " + quote(d.Space)
	if d.Type == "" {
		return "hearth rules apply " + flags + " " + quote(d.File)
	}
	return "hearth types add " + flags + " -- " + quote(d.Type) + " " + quote(d.File)
}

// rulesFileName numbers the files, because two spaces can differ only in case.
func rulesFileName(n int) string {
	if n == 1 {
		return savedRulesFile
	}
	return fmt.Sprintf("%srules-%d.jsonl", savedPrefix, n)
}

// withoutStart returns a definition as a line. A rule that starts at the beginning of its streams
// would fire again for their events.
func withoutStart(definition []byte) []byte {
	var fields map[string]json.RawMessage
	if json.Unmarshal(definition, &fields) == nil && string(fields["start"]) == `"beginning"` {
		delete(fields, "start")
		definition, _ = json.Marshal(fields) // they are valid JSON
	}
	return append(definition, '\n')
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
	files, err := os.ReadDir(ready)
	if err != nil {
		return err
	}

	for _, file := range files {
		name := file.Name()
		if name != savedEntriesFile && !strings.HasPrefix(name, savedPrefix) {
			continue
		}

		if err := durable.MakeFolder(aside); err != nil {
			return err
		}
		if err := robustio.Rename(filepath.Join(ready, name), filepath.Join(aside, name)); err != nil {
			return err
		}
		if err := durable.SyncFolder(aside); err != nil {
			return err
		}
	}
	return nil
}
