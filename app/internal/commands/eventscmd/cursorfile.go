package eventscmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"hearth/app/internal/runas"
	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/base/input"
	"hearth/relay/protocol"
)

// maxCursorFile limits a cursor file, in bytes. A cursor has up to 118.
const maxCursorFile = 1024

// startOverHint says how a job continues without its cursor.
const startOverHint = "delete the cursor file to read from the start, or from --since or --after"

// loadCursor returns the cursor in a file, or nil if the file does not exist.
func loadCursor(path string) (*protocol.Cursor, error) {
	var data []byte
	err := runas.Caller(func() (err error) {
		data, err = readCursorFile(path)
		return err
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("--cursor-file: %w", err)
	}

	text := strings.TrimSpace(string(input.Decode(data)))
	if text == "" {
		return nil, cause.WithHint(fmt.Errorf("the cursor file %s is empty", path), startOverHint)
	}
	cursor, err := protocol.ParseCursor(text)
	if err != nil {
		return nil, cause.WithHint(fmt.Errorf("%s holds no valid cursor", path), "check the path; if it is right, "+startOverHint)
	}
	return &cursor, nil
}

func readCursorFile(path string) ([]byte, error) {
	target, err := durable.Resolve(path)
	if err != nil {
		return nil, err
	}

	info, err := os.Stat(target)
	switch {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s is not a regular file", path)
	case info.Size() > maxCursorFile:
		return nil, fmt.Errorf("%s is too large for a cursor file", path)
	}
	return durable.ReadFile(target)
}

// saveCursor replaces a cursor file atomically.
func saveCursor(path string, cursor protocol.Cursor) error {
	err := runas.Caller(func() error { return durable.WriteFile(path, []byte(cursor.String()+"\n")) })
	if err != nil {
		return fmt.Errorf("cannot write the cursor file %s: %w", path, err)
	}
	return nil
}
