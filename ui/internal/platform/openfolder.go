package platform

import (
	"fmt"
	"net/url"
	"path/filepath"
	"strings"

	"fyne.io/fyne/v2"

	"hearth/internal/base/lazyregexp"
)

// documentName matches the file types that desktops display rather than run.
var documentName = lazyregexp.New(`(?i)\.(txt|md|log|csv|json|pdf|epub|rtf|(doc|xls|ppt)x?|od[tspg]|` +
	`jpe?g|png|gif|webp|hei[cf]|avif|tiff?|bmp|dng|mp[34]|m4[av]|mov|mkv|webm|avi|flac|wav|ogg|opus)$`)

// OpenDocument opens a file in its program. For a type that might be run, it shows the folder.
func OpenDocument(path string) error {
	if !documentName().MatchString(path) {
		return OpenFolder(filepath.Dir(path))
	}
	return open(path, "file")
}

// OpenFolder shows a folder in the file manager.
func OpenFolder(path string) error { return open(path, "folder") }

// OpenPage shows an HTML file of Hearth's own in the browser. An error names the file.
func OpenPage(path string) error { return open(path, "page "+path) }

func open(path, kind string) error {
	path, err := filepath.Abs(path)
	if err == nil {
		if path = filepath.ToSlash(path); !strings.HasPrefix(path, "/") {
			path = "/" + path // a drive letter is part of the path (RFC 8089, E.2)
		}
		err = withUserVariables(func() error { return fyne.CurrentApp().OpenURL(&url.URL{Scheme: "file", Path: path}) })
	}
	if err != nil {
		return fmt.Errorf("cannot open the %s: %w", kind, err)
	}
	return nil
}
