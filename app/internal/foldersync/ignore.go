package foldersync

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/git-pkgs/gitignore"
	"golang.org/x/text/unicode/norm"

	"hearth/internal/input"
)

const (
	ignoreName    = ".hearthignore"
	maxIgnoreSize = 1 << 20 // bytes

	// defaultIgnore matches the scratch files of file managers, Vim and office suites,
	// which would otherwise stay in the history forever.
	defaultIgnore = ".DS_Store\nThumbs.db\n.*.sw[px]\n~$*\n.~lock.*#\n/lost+found/\n"
)

type ignoreRules struct {
	text    string
	matcher *gitignore.Matcher
}

// load reads the rules of a folder and reports whether they have changed. An unreadable
// file is an error, because uploads cannot be undone.
func (r *ignoreRules) load(dir string) (changed bool, err error) {
	data, err := readSmallFile(filepath.Join(dir, ignoreName), maxIgnoreSize)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, err
	}
	if data, err = input.Text(data); err != nil {
		return false, fmt.Errorf("%s: %w", ignoreName, err)
	}
	text := norm.NFC.String(strings.ReplaceAll(string(data), "\r\n", "\n"))
	if r.matcher != nil && text == r.text {
		return false, nil
	}
	r.text, r.matcher = text, gitignore.New("")
	r.matcher.AddPatterns([]byte(defaultIgnore), "")
	r.matcher.AddPatterns([]byte(text), "")
	return true, nil
}

func (r *ignoreRules) match(name string, isDir bool) bool {
	return name != "." && name != ignoreName && r.matcher.MatchPath(name, isDir)
}

// excludes reports whether the rules match any of the records that is not a deletion.
func (r *ignoreRules) excludes(records ...record) bool {
	for _, v := range records {
		if v.Kind != kindNone && r.match(v.Path, v.Kind == kindDir) {
			return true
		}
	}
	return false
}

// readSmallFile reads a regular file of at most limit bytes.
func readSmallFile(name string, limit int64) ([]byte, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() || info.Size() > limit {
		return nil, fmt.Errorf("%s must be a file of at most %d bytes", name, limit)
	}
	return os.ReadFile(name)
}
