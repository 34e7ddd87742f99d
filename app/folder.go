package main

import (
	"fmt"
	"path/filepath"

	"github.com/adrg/xdg"
)

// folderFlag selects the data folder.
type folderFlag struct {
	Data string `help:"The data folder (default: ${folder})." placeholder:"DIR" env:"HEARTH_DATA"`
}

// path returns the data folder as an absolute path.
func (f folderFlag) path() (string, error) {
	if f.Data == "" {
		return defaultFolder(), nil
	}
	path, err := filepath.Abs(f.Data)
	if err != nil {
		return "", fmt.Errorf("resolve data folder %s: %w", f.Data, err)
	}
	return path, nil
}

// defaultFolder returns Hearth's folder in the platform's user data directory.
func defaultFolder() string {
	return filepath.Join(xdg.DataHome, "hearth")
}
