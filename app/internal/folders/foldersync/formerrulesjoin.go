package foldersync

import (
	"context"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/input"
)

// A computer that joins while the shared ignore file is missing or blank inherits the last rules from
// the history, as former rules. The file may have been deleted long ago, so a rule that matches a file
// in the log is left out, and the rules get no notice while they hold nothing back.

// inherit writes the inherited rules, unless there are former rules. head belongs to the shared file.
func (r formerRules) inherit(ctx context.Context, log *replica, head record) error {
	if _, err := r.tree.root.Lstat(formerIgnoreName); err == nil || !head.hasAncestors() {
		return nil
	}

	text, err := lastRules(ctx, log, head)
	if err != nil || len(exclusions(text)) == 0 {
		return err
	}

	own, _ := readIgnoreFile(r.tree, ignoreName, ignoreName) // loading the rules reports a failure
	if sharesLine(own.text, text) {
		return nil
	}

	var names []string
	err = r.index.heads(func(v record) error {
		if v.Kind == kindFile {
			names = append(names, v.Path)
		}
		return ctx.Err()
	})
	if err != nil {
		return err
	}

	text = r.withoutRulesFor(text, names)
	if len(exclusions(text)) == 0 || len(inheritedComment+text) > maxIgnoreSize {
		return nil
	}
	return replaceFile(r.tree, formerIgnoreName, []byte(inheritedComment+text))
}

// lastRules returns the last text of the shared file if head deletes or empties that file. It returns
// "" if the relay no longer has that text.
func lastRules(ctx context.Context, log *replica, head record) (string, error) {
	var versions []record
	err := log.index.versions(ignoreName, func(v record, _ uint64) error {
		if v.Kind == kindFile && head.Vector.includes(v.Vector) {
			versions = append(versions, v)
		}
		return nil
	})
	if err != nil {
		return "", err
	}

	for _, v := range slices.Backward(versions) {
		text, readable, err := fetchText(ctx, log, v)
		switch {
		case err != nil || !readable:
			return "", err
		case isBlank(text):
		case v.sameContent(head):
			return "", nil
		default:
			return text, nil
		}
	}
	return "", nil
}

// fetchText downloads and decodes a version of an ignore file.
func fetchText(ctx context.Context, log *replica, v record) (text string, readable bool, err error) {
	if v.size() > maxIgnoreSize {
		return "", false, nil
	}

	var data []byte
	for _, c := range v.Chunks {
		err := log.fetch(ctx, []hash{c.Hash}, func(_ hash, part []byte) error {
			data = append(data, part...)
			return nil
		})
		if err != nil {
			return "", false, err
		}
	}

	decoded, invalid := input.Text(append([]byte(missingMark(data)), data...))
	text = norm.NFC.String(strings.ReplaceAll(string(decoded), "\r\n", "\n"))
	return text, invalid == nil && int64(len(data)) == v.size(), nil
}

// admit removes the inherited rules that keep files of the log from this computer, because another
// computer has lifted them. While the rules hold a local file back, only the user lifts them.
func (r formerRules) admit(withheld []string, scanned bool) error {
	former := r.ignore.file(formerIgnoreName)
	if len(withheld) == 0 || !former.isInherited() || r.hasWaitingFile() {
		return nil
	}

	text := r.withoutRulesFor(former.text, withheld)
	if text == former.text {
		return nil
	}

	r.queue.rescanAll()
	if !scanned {
		return nil
	}
	return replaceFile(r.tree, formerIgnoreName, []byte(text))
}

// withoutRulesFor returns the text of former rules without the lines that hold back one of the files.
func (r formerRules) withoutRulesFor(text string, files []string) string {
	folder := filepath.Base(r.tree.root.Name())
	all := parseIgnoreFile(formerIgnoreName, text, folder)

	type entry struct {
		name  string
		isDir bool
	}
	var matched []entry
	seen := make(map[string]bool)
	for _, file := range files {
		for name := file; name != "." && !seen[name]; name = path.Dir(name) {
			seen[name] = true
			if !isIgnoreFile(name) && all.doubt(firstOriginal(name), name != file) != nil {
				matched = append(matched, entry{name: firstOriginal(name), isDir: name != file})
			}
		}
	}

	var kept strings.Builder
	for line := range strings.Lines(text) {
		rule := parseIgnoreFile(formerIgnoreName, line, folder)
		if !slices.ContainsFunc(matched, func(e entry) bool { return rule.doubt(e.name, e.isDir) != nil }) {
			kept.WriteString(line)
		}
	}
	return kept.String()
}
