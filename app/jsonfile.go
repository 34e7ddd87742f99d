package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"hearth/relay/durable"
)

// readJSON decodes a small JSON file in folder into value. Errors from [os.ReadFile] are
// returned unchanged.
func readJSON(folder, name string, value any) error {
	path := filepath.Join(folder, name)
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, value); err != nil {
		return fmt.Errorf("%s is corrupt: %w", path, err)
	}
	return nil
}

// writeJSON atomically replaces a JSON file in folder.
func writeJSON(folder, name string, value any) error {
	data, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(folder, name), append(data, '\n'))
}
