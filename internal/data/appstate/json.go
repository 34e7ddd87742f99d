// Package appstate keeps the program's small state files.
package appstate

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"hearth/internal/base/durable"
)

// maxSize limits a state file, in bytes. The largest files list blobs or paths.
const maxSize = 256 << 20

// ErrCorrupt means that a state file is damaged, so reading it again will not help.
var ErrCorrupt = errors.New("corrupt")

// ReadRequired decodes a JSON file that Hearth must not overlook, such as a key or a choice of
// the user. A file that is damaged or unreadable is an error. A missing file leaves value unchanged.
func ReadRequired(folder, name string, value any) (found bool, err error) {
	path := filepath.Join(folder, name)
	if info, err := os.Stat(path); err == nil && (!info.Mode().IsRegular() || info.Size() > maxSize) {
		return false, fmt.Errorf("%s is %w: it must be a file of at most %d MiB", path, ErrCorrupt, maxSize>>20)
	}

	data, err := durable.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}

	if err := json.Unmarshal(data, value); err != nil {
		return false, fmt.Errorf("%s is %w: %w", path, ErrCorrupt, err)
	}
	return true, nil
}

// ReadOptional decodes a JSON file that Hearth can do without, such as a notice or a cache. It
// returns the zero value if the file is missing, damaged or unreadable. In the last two cases,
// it logs a warning unless log is nil.
func ReadOptional[T any](folder, name string, log *slog.Logger) T {
	var value, zero T
	_, err := ReadRequired(folder, name, &value)
	if err == nil {
		return value
	}

	if log != nil {
		log.Warn("ignoring a state file", "error", err)
	}
	return zero // value may be half decoded
}

// WriteJSON atomically replaces a JSON file in folder.
func WriteJSON(folder, name string, value any) error {
	data, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(folder, name), append(data, '\n'))
}
