package foldersync

import (
	"fmt"
	"path"
	"strings"
	"time"

	"hearth/internal/base/escape"
)

// windowsNamesTime limits the warning, because many households have no Windows.
const windowsNamesTime = 24 * time.Hour

// windowsNames remembers the paths that this computer has added and that Windows forbids.
type windowsNames struct {
	paths []string
	since time.Time // when the first was sent
}

// noteSent notes a path with the first version that this computer sends of it.
func (w *windowsNames) noteSent(version record) {
	isNew := version.Previous == 0 && version.Kind != kindNone
	if !isNew || !windowsInvalid().MatchString(path.Base(version.Path)) {
		return
	}

	if len(w.paths) == 0 || time.Since(w.since) > windowsNamesTime {
		*w = windowsNames{since: time.Now()}
	}
	w.paths = append(w.paths, version.Path)
}

// warning describes the first path that still exists, or returns "". It gives no count, so that
// the text stays the same while more arrive.
func (w *windowsNames) warning(x *index) (string, error) {
	if time.Since(w.since) > windowsNamesTime {
		w.paths = nil
	}

	for ; len(w.paths) > 0; w.paths = w.paths[1:] {
		name := w.paths[0]
		f, err := x.file(name)
		if err != nil {
			return "", err
		}
		if f.base.Kind != kindNone {
			return fmt.Sprintf("names %s are synced, but never reach Windows. If you use Windows, rename %s and any like it",
				windowsReason(path.Base(name)), escape.Quote(name)), nil
		}
	}
	return "", nil
}

// windowsReason returns a text such as `with ":"` for a name that Windows forbids.
func windowsReason(name string) string {
	switch part := windowsInvalid().FindString(name); {
	case part == "." || part == " ":
		return fmt.Sprintf("that end with %q", part)
	case len(part) == 1:
		return fmt.Sprintf("with %q", part)
	default:
		return fmt.Sprintf("such as %q", strings.TrimRight(part, ". "))
	}
}
