package config

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"time"

	"hearth/app/internal/terminal"
	"hearth/internal/base/durable"
	"hearth/relay/admin"
	"hearth/relay/datafolder"
)

// Save rereads the settings file and applies change to it, so that edits made since [Load]
// are preserved. It leaves an invalid file unchanged. Writing previous undoes the change.
func (s Settings) Save(change admin.Change) (previous File, err error) {
	if s.Saved, err = ReadFile(s.Folder.Value); err != nil {
		return File{}, err
	}
	after, err := s.With(change)
	if err != nil {
		return File{}, fmt.Errorf("cannot update %s: %w", filepath.Join(s.Folder.Value, FileName), err)
	}
	return s.Saved, after.Saved.Write(s.Folder.Value)
}

// Write atomically replaces the settings file of a data folder. Unchanged values keep
// their spelling, such as "1d" or "~/backups".
func (f File) Write(folder string) error {
	if err := datafolder.CheckUnshared(folder, FileName); err != nil {
		return err
	}

	members := make(map[string]json.RawMessage)
	maps.Copy(members, f.members)
	original := File{members: f.members}
	for key, field := range f.fields() {
		if members[key] != nil {
			if _, err := original.decode(key); err == nil && reflect.DeepEqual(field, original.fields()[key]) {
				continue
			}
		}
		if d, ok := field.(**time.Duration); ok && *d != nil {
			field = Interval(**d).String() // not nanoseconds
		}
		value, err := marshalUnescaped(field, "")
		if err != nil {
			return err
		}
		members[key] = value
		if string(value) == "null\n" {
			delete(members, key)
		}
	}
	data, err := marshalUnescaped(members, "  ")
	if err != nil {
		return err
	}
	if len(data) > maxFileBytes {
		return fmt.Errorf("cannot save settings: %s would be larger than %d bytes", FileName, maxFileBytes)
	}
	if err := durable.WriteFile(filepath.Join(folder, FileName), data); err != nil {
		return fmt.Errorf("cannot save settings: %w", err)
	}
	return nil
}

// FillEmptyFile replaces an empty settings file of a new relay with one that selects the
// defaults, and warns. Beside a database, an empty file stays invalid, because it may have lost
// a setting such as require_keys. So a file that stayed empty would fail at the second start.
func FillEmptyFile(warnings io.Writer, folder string) error {
	path := filepath.Join(folder, FileName)
	info, err := os.Stat(path)
	empty := err == nil && info.Mode().IsRegular() && info.Size() == 0
	if !empty || HasDatabase(folder) {
		return nil
	}

	if err := new(File).Write(folder); err != nil {
		return fmt.Errorf("%s is empty: %w", FileName, err)
	}
	terminal.PrintWarning(warnings, path+" was empty: using the default settings")
	return nil
}

// marshalUnescaped encodes value with a trailing newline. It does not escape <, > and &,
// which are common in secrets; the file is never embedded in HTML.
func marshalUnescaped(value any, indent string) ([]byte, error) {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	e.SetIndent("", indent)
	err := e.Encode(value)
	return text.Bytes(), err
}
