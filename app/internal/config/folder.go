package config

import (
	"fmt"
	"path/filepath"

	"github.com/adrg/xdg"
)

// FolderFlag selects the data folder.
type FolderFlag struct {
	Data string `help:"The data folder (default: ${folder})." placeholder:"DIR" env:"HEARTH_DATA"`
}

// Path returns the data folder as an absolute path.
func (f FolderFlag) Path() (string, error) {
	if f.Data == "" {
		return DefaultFolder(), nil
	}
	path, err := filepath.Abs(f.Data)
	if err != nil {
		return "", fmt.Errorf("resolve data folder %s: %w", f.Data, err)
	}
	return path, nil
}

// DefaultFolder returns Hearth's folder in the platform's user data directory.
func DefaultFolder() string {
	return filepath.Join(xdg.DataHome, "hearth")
}
