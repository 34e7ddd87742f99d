package input

import (
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"unicode/utf8"
)

// Path replaces a leading "~/", or "~" alone, with the home folder. Shells do not expand
// it in --flag=~/x, quotes or files. Other paths are returned unchanged.
func Path(path string) (string, error) {
	if path == "" || path[0] != '~' || len(path) > 1 && !os.IsPathSeparator(path[1]) {
		return path, nil
	}
	home, err := os.UserHomeDir()
	if err != nil {
		// Services often run without HOME.
		if u, err := user.Current(); err == nil {
			home = u.HomeDir
		}
	}
	if home == "" {
		return "", fmt.Errorf("cannot expand %q because the home folder is unknown: use the full path", path)
	}
	return filepath.Join(home, path[1:]), nil
}

// CheckUTF8Path refuses a path that would change in a JSON file or request.
func CheckUTF8Path(path string) error {
	if !utf8.ValidString(path) {
		return fmt.Errorf("the path %q is not valid UTF-8: rename it, or choose another path", path)
	}
	return nil
}
