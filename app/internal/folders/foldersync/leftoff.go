package foldersync

import (
	"errors"
	"fmt"
	"strings"

	"hearth/internal/base/lazyregexp"
)

// A directory is left off by a line in the local ignore file, which earlier releases obey too.

// leftOffComment precedes each line that Hearth has written. Such a line is never doubtful.
const leftOffComment = "# Left off this computer:"

var (
	// literalRule matches a pattern that names one path.
	literalRule = lazyregexp.New(`^/((?:\\.|[^\\*?\[])+?)/?$`)
	escapedRune = lazyregexp.New(`\\(.)`)
	globRune    = lazyregexp.New(`[\\*?\[\]]`)
)

// leftOffRule is a line of the local ignore file that names one directory.
type leftOffRule struct {
	dir       string
	generated bool // it follows leftOffComment
}

// filterRules returns the text of an ignore file without the rules that drop selects.
func filterRules(text string, drop func(leftOffRule) bool) string {
	var kept strings.Builder
	comment := "" // the previous line, if it is leftOffComment
	for line := range strings.Lines(text) {
		if line == leftOffComment+"\n" {
			comment = line
			continue
		}

		match := literalRule().FindStringSubmatch(strings.TrimRight(line, " \n"))
		if len(match) == 0 || !drop(leftOffRule{dir: escapedRune().ReplaceAllString(match[1], "$1"), generated: comment != ""}) {
			kept.WriteString(comment + line)
		}
		comment = ""
	}
	return kept.String()
}

func leftOffRules(text string) (rules []leftOffRule) {
	filterRules(text, func(r leftOffRule) bool {
		rules = append(rules, r)
		return false
	})
	return rules
}

// leftOffDirs returns the directories whose rules Hearth has written.
func leftOffDirs(text string) (dirs []string) {
	for _, rule := range leftOffRules(text) {
		if rule.generated && checkPath(rule.dir) == nil { // the user may have edited the rule
			dirs = append(dirs, rule.dir)
		}
	}
	return dirs
}

// addRules returns the text of an ignore file that ends with rules for dirs, where no "!" line can override them.
func addRules(text string, dirs ...string) string {
	for _, dir := range dirs {
		text = filterRules(text, func(r leftOffRule) bool { return r.dir == dir })
		if text != "" && !strings.HasSuffix(text, "\n") {
			text += "\n"
		}
		text += leftOffComment + "\n/" + globRune().ReplaceAllString(dir, `\$0`) + "/\n"
	}
	return text
}

// checkLeavable returns the reason why no rule can name dir, or nil.
func checkLeavable(dir string) error {
	switch {
	case dir == ".":
		return errors.New("the whole folder cannot be left off; choose a directory in it")
	case strings.ContainsAny(dir, "\r\n"):
		return fmt.Errorf("%q has a line break in its name; rename it first", dir)
	}
	return failFile(dir, checkPath(dir))
}
