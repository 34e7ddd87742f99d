package config

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/adrg/xdg"

	"hearth/internal/base/input"
	"hearth/relay/datafolder"
)

// FolderFlag selects the data folder.
type FolderFlag struct {
	Data string `help:"The data folder (default: ${folder})." type:"bytes" placeholder:"DIR" env:"HEARTH_DATA"`
}

// Path returns the data folder as an absolute path.
func (f FolderFlag) Path() (string, error) {
	if f.Data == "" {
		return DefaultFolder(), nil
	}
	path, err := input.Path(f.Data)
	if err != nil {
		return "", err
	}
	if path, err = filepath.Abs(path); err != nil {
		return "", fmt.Errorf("resolve data folder %s: %w", f.Data, err)
	}
	return path, nil
}

// DefaultFolder returns Hearth's folder in the platform's user data directory.
func DefaultFolder() string {
	return filepath.Join(xdg.DataHome, "hearth")
}

// HasDatabase reports whether a data folder has a relay's database. It is true in case of
// doubt, as for an unreadable folder or a link to an unmounted disk.
func HasDatabase(folder string) bool {
	_, err := os.Lstat(filepath.Join(folder, datafolder.DatabaseFile))
	return !errors.Is(err, fs.ErrNotExist)
}

// HasLink reports whether a data folder is linked to a relay on another computer. The link need not run.
func HasLink(folder string) bool {
	_, err := os.Lstat(filepath.Join(folder, datafolder.LinkFile))
	return err == nil
}

// HasRunRelay reports whether a relay or link has ever run on a data folder.
func HasRunRelay(folder string) bool {
	_, err := os.Stat(filepath.Join(folder, datafolder.LockFile))
	return err == nil
}
