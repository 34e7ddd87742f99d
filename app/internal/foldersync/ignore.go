package foldersync

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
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

// ignoreRules holds the patterns of the ignore file and of its conflict copies. Without the
// copies, the computer that loses a conflict would upload the files that it excludes.
type ignoreRules struct {
	texts    map[string]string             // by file name
	matchers map[string]*gitignore.Matcher // by file name
}

func isIgnoreFile(name string) bool {
	return name == ignoreName || strings.HasPrefix(name, ignoreName+conflictTag)
}

// load reads the rules of a folder and reports whether they have changed. An unreadable
// file is an error, because uploads cannot be undone.
func (r *ignoreRules) load(t *tree) (changed bool, err error) {
	names, _, err := t.list(".")
	if err != nil {
		return false, err
	}
	names[ignoreName] = ignoreName // the defaults apply even if it is missing
	texts := make(map[string]string)
	for name, onDisk := range names {
		if !isIgnoreFile(name) {
			continue
		}
		data, err := readSmallFile(filepath.Join(t.root.Name(), onDisk), maxIgnoreSize)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return false, err
		}
		if data, err = input.Text(data); err != nil {
			return false, fmt.Errorf("%s: %w", name, err)
		}
		texts[name] = norm.NFC.String(strings.ReplaceAll(string(data), "\r\n", "\n"))
	}
	if maps.Equal(texts, r.texts) {
		return false, nil
	}
	r.texts = texts
	r.matchers = make(map[string]*gitignore.Matcher)
	for name, text := range texts {
		m := gitignore.New("")
		if name == ignoreName {
			m.AddPatterns([]byte(defaultIgnore), "")
		}
		m.AddPatterns([]byte(text), "")
		r.matchers[name] = m
	}
	return true, nil
}

func (r *ignoreRules) match(name string, isDir bool) bool {
	if name == "." || isIgnoreFile(name) {
		return false
	}
	for _, m := range r.matchers {
		if m.MatchPath(name, isDir) {
			return true
		}
	}
	return false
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
