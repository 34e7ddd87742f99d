package foldersync

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/lazyregexp"
)

const (
	markerName = ".hearth-sync"
	tempPrefix = markerName + "-tmp-"
	partPrefix = tempPrefix + "part-" // of a download that can be resumed

	maxName = 255  // bytes; the limit of common file systems
	maxPath = 4096 // bytes
)

var errReservedName = errors.New("the name is reserved for Hearth")

var windowsInvalid = lazyregexp.New(`(?i)[<>:"\\|?*\x00-\x1f]|[. ](/|$)|(^|/)(con|prn|aux|nul|conin\$|conout\$|(com|lpt)[1-9¹²³]) *(\.|/|$)`)

// isReserved reports whether name is a marker or a temporary file. These are never synced.
func isReserved(name string) bool {
	return strings.EqualFold(name, markerName) || strings.HasPrefix(name, tempPrefix)
}

// tempName returns a new temporary name in the directory of name.
func tempName(name string) string { return path.Join(path.Dir(name), tempPrefix+rand.Text()) }

// checkPath checks that name may appear in a stream.
func checkPath(name string) error {
	switch {
	case !utf8.ValidString(name):
		return errors.New("the name is not UTF-8; rename it")
	case len(name) > maxPath:
		return fmt.Errorf("the path is longer than %d bytes", maxPath)
	case name == "." || !fs.ValidPath(name) || strings.Contains(name, "\x00") || !norm.NFC.IsNormalString(name):
		return errors.New("invalid path")
	}
	for part := range strings.SplitSeq(name, "/") {
		if isReserved(part) {
			return errReservedName
		}
	}
	return nil
}

// within reports whether name is dir or is below it.
func within(name, dir string) bool {
	rest, ok := strings.CutPrefix(name, dir)
	return dir == "." || ok && (rest == "" || rest[0] == '/')
}

// covers reports whether name is within any path of a set.
func covers(set map[string]bool, name string) bool {
	for len(set) > 0 && !set[name] {
		i := strings.LastIndexByte(name, '/')
		if i < 0 {
			return set["."]
		}
		name = name[:i]
	}
	return len(set) > 0
}
