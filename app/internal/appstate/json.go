// Package appstate keeps the program's small state files.
package appstate

import (
	"encoding/json"
	"fmt"
	"path/filepath"

	"hearth/relay/durable"
)

// ReadJSON decodes a small JSON file in folder into value. Errors from [durable.ReadFile] are
// returned unchanged.
func ReadJSON(folder, name string, value any) error {
	path := filepath.Join(folder, name)
	data, err := durable.ReadFile(path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, value); err != nil {
		return fmt.Errorf("%s is corrupt: %w", path, err)
	}
	return nil
}

// WriteJSON atomically replaces a JSON file in folder.
func WriteJSON(folder, name string, value any) error {
	data, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(folder, name), append(data, '\n'))
}
