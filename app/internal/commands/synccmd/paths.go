package synccmd

import (
	"errors"
	"fmt"
	"path/filepath"

	"golang.org/x/text/unicode/norm"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/input"
)

// errEmptyDir keeps an unset shell variable from meaning the working directory.
var errEmptyDir = errors.New("the folder's path is empty")

// folderPaths converts typed paths, which need not exist, to paths within the folder dir. A
// relative path starts at the working directory if that leads into dir, and otherwise at dir.
func folderPaths(dir string, typed []string) (names []string, err error) {
	dir = foldersync.Resolve(dir)
	for _, text := range typed {
		path, err := input.Path(text)
		if err != nil {
			return nil, err
		}

		name, inside := foldersync.Rel(dir, path)
		if !inside {
			name = filepath.Clean(path)
		}
		if text == "" || !filepath.IsLocal(name) {
			return nil, fmt.Errorf("%q is not a path in %s", text, dir)
		}
		if err := input.CheckUTF8Path(name); err != nil { // such a name never syncs
			return nil, err
		}
		names = append(names, norm.NFC.String(filepath.ToSlash(name)))
	}
	return names, nil
}
