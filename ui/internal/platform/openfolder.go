package platform

import (
	"fmt"
	"net/url"
	"path/filepath"
	"strings"

	"fyne.io/fyne/v2"
)

// OpenFolder shows a folder in the file manager.
func OpenFolder(path string) error {
	path, err := filepath.Abs(path)
	if err == nil {
		if path = filepath.ToSlash(path); !strings.HasPrefix(path, "/") {
			path = "/" + path // a drive letter is part of the path (RFC 8089, E.2)
		}
		err = fyne.CurrentApp().OpenURL(&url.URL{Scheme: "file", Path: path})
	}
	if err != nil {
		return fmt.Errorf("cannot open the folder: %w", err)
	}
	return nil
}
