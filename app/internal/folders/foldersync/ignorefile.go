package foldersync

import (
	"bytes"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"github.com/git-pkgs/gitignore"
	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/escape"
	"hearth/internal/base/input"
	"hearth/internal/base/lazyregexp"
)

const maxIgnoreSize = 1 << 20 // bytes

var (
	// ignoreLike matches the names of ignore files and their usual misspellings.
	ignoreLike = lazyregexp.New(`(?i)^[._]?hearth[-_.]?ignore([-_.]local)?(\.txt|\.rtf|\.former)?$`)

	// decoration matches Syncthing's prefixes and a comment after a pattern.
	decoration = lazyregexp.New(`^(\(\?[di]\))+|\s+#\D.*`)

	// alternatives matches a shell's braces, as in *.{log,cr2}. Its length limit bounds their expansion.
	alternatives = lazyregexp.New(`\{[^{},]{0,50},[^{}]{0,150}\}`)

	// brackets matches a set of characters, as in [a-z], or else an escaped character.
	brackets = lazyregexp.New(`\\.|\[[^\]]+\]`)

	// nextPattern matches the start of a second pattern on a line, as in "*.log, *.cr2".
	nextPattern = lazyregexp.New(`[,;| \t]+\*\.`)

	// hashName matches a comment that may be meant as a name, such as "#archive/". A comment with
	// other wildcards is a disabled rule.
	hashName = lazyregexp.New(`^#[^\s#*?{][^*?{]*(/\*+)?$`)

	// literal reads brackets as part of a name, and a backslash as a separator.
	literal = strings.NewReplacer(`\ `, `\ `, `\#`, `\#`, `\!`, `\!`, `\[`, `\[`, `\]`, `]`, `[`, `\[`, `\\`, `/`, `\`, `/`, `//`, `/`)
)

// If another computer deletes the ignore file or replaces all of its lines, as harmful software
// does, this computer must not upload what it has excluded. It keeps the former rules in a local
// file, which holds paths back like any misnamed ignore file.
const formerIgnoreName = localIgnoreName + ".former"

// inheritedComment is the first line of former rules that come from the history; see [formerRules.inherit].
const inheritedComment = "# These rules were in " + ignoreName + " before this computer joined. To lift them, delete this file.\n"

// ignoreFile holds the patterns of a file that is, or looks like, an ignore file.
type ignoreFile struct {
	name, text string
	exact      *gitignore.Matcher // empty if the file has the wrong name or place
	probable   *gitignore.Matcher // what the author probably meant, in lowercase
	kept       bool               // the file is missing or blank, and text is from the [keptRules]
	lists      []int              // the numbers of the "!" lines that name several patterns, and so include none
}

func (f ignoreFile) isInherited() bool { return strings.HasPrefix(f.text, inheritedComment) }

// errDanglingLink follows the name of an ignore file.
var errDanglingLink = errors.New("is a link to a missing file; put that file back, or delete the link")

func isIgnoreLike(name string) bool { return ignoreLike().MatchString(path.Base(firstOriginal(name))) }

func readIgnoreFile(t *tree, name, disk string) (ignoreFile, error) {
	if isStub(path.Base(name)) {
		return ignoreFile{}, fmt.Errorf("%s is only in the cloud; download it", stubTarget(name))
	}

	data, err := readSmallFile(filepath.Join(t.root.Name(), disk), maxIgnoreSize)
	if isGone(err) {
		if _, notLink := t.root.Readlink(disk); notLink == nil {
			return ignoreFile{}, fmt.Errorf("%s %w", name, errDanglingLink)
		}
	}
	if err != nil {
		return ignoreFile{}, err
	}

	if name == formerIgnoreName {
		data = append([]byte(missingMark(data)), data...)
	}
	decoded, err := input.Text(data)
	if err != nil {
		return ignoreFile{}, fmt.Errorf("%s: %w, or delete it", name, err)
	}

	text := norm.NFC.String(strings.ReplaceAll(string(decoded), "\r\n", "\n"))
	if strings.HasPrefix(text, `{\rtf`) {
		return ignoreFile{}, fmt.Errorf("%s is rich text; save it as plain text", name)
	}
	if line := appendedLine(data, text); line > 0 {
		return ignoreFile{}, fmt.Errorf("line %d of %s was added in another encoding; type it again, and save the file as UTF-8", line, name)
	}
	if line, file := includeLine(t, path.Dir(name), text); line > 0 && name != formerIgnoreName {
		return ignoreFile{}, fmt.Errorf("line %d of %s: Hearth has no #include; replace the line with the rules in %s", line, name, escape.Quote(file))
	}
	return parseIgnoreFile(name, text, filepath.Base(t.root.Name())), nil
}

// missingMark returns the byte order mark that a copy of the rules lacks, or "". Releases up to 0.11
// copied the shared file's bytes, and accepted UTF-16 without a mark if it started with ASCII.
func missingMark(data []byte) string {
	switch bytes.IndexByte(data[:min(len(data), 2)], 0) {
	case 0:
		return "\xfe\xff"
	case 1:
		return "\xff\xfe"
	}
	return ""
}

// appendedLine returns the number of a line that was appended in plain text to a UTF-16 file, or 0.
// Such a line decodes as other letters, and so matches nothing. text is the decoded data.
func appendedLine(data []byte, text string) int {
	const misreadCRLF = '\u0a0d' // not a letter
	if i := strings.IndexRune(text, misreadCRLF); i >= 0 {
		return input.Line([]byte(text), int64(i))
	}
	if utf8.Valid(data) { // so it has no mark of UTF-16
		return 0
	}

	// In UTF-16, a line break has a zero byte. Each letter of Gurmukhi and Gujarati has the byte of a line break.
	tail := data[bytes.LastIndexByte(data, 0)+1:]
	endsInLine := len(tail) >= 2 && utf8.Valid(tail) && tail[len(tail)-1] == '\n'
	endsInLetters := len(tail) >= 4 && tail[len(tail)-3] == '\n'
	if endsInLine && !endsInLetters || strings.HasSuffix(text, string(utf8.RuneError)) {
		return input.Line([]byte(text), int64(len(text)))
	}
	return 0
}

// includeLine finds Syncthing's "#include FILE", which would pass for a comment. FILE must exist
// within the folder, relative to dir. The line number is 0 if there is no such line.
func includeLine(t *tree, dir, text string) (line int, file string) {
	for content := range strings.Lines(text) {
		line++
		words := strings.Fields(content)
		if len(words) != 2 || words[0] != "#include" {
			continue
		}

		file = path.Join(dir, strings.ReplaceAll(words[1], `\`, "/"))
		if checkPath(file) != nil {
			continue
		}
		if at, _ := t.lookup(file); at.info != nil && !at.info.IsDir() {
			return line, file
		}
	}
	return 0, ""
}

// parseIgnoreFile compiles the text of the file at name, in a folder with the given base name.
func parseIgnoreFile(name, text, folder string) ignoreFile {
	f := ignoreFile{name: name, text: text, exact: gitignore.New(""), probable: gitignore.New("")}
	advice := "move the rules to " + ignoreName + " at the top of the folder"
	if isIgnoreFile(name) || name == localIgnoreName {
		f.exact.AddPatterns([]byte(text), "")
		advice = `correct the line, or include the path with a later "!" line`
	} else if name == formerIgnoreName {
		advice = "another computer has removed these rules from " + ignoreName + ". Delete that file to upload the path"
	}

	dir := strings.ToLower(strings.TrimSuffix(name[:len(name)-len(path.Base(name))], "/"))
	lines := strings.Split(strings.ReplaceAll(strings.ToLower(text), "\r", "\n"), "\n")
	for i, line := range lines {
		followsComment := i > 0 && strings.EqualFold(lines[i-1], leftOffComment)
		if name == localIgnoreName && followsComment && literalRule().MatchString(line) {
			continue
		}

		patterns := splitPattern(probablePattern(line, strings.ToLower(norm.NFC.String(folder))))
		if widened := widenBrackets(line); widened != line {
			patterns += "\n" + strings.TrimSpace(widened)
		}
		if rest, ok := strings.CutPrefix(line, "!"); ok {
			patterns = line + "\n!" + probablePattern(rest, "")
			if splitPattern(rest) != rest && !strings.Contains(rest, `\{`) {
				f.lists = append(f.lists, i+1)
			}
		}

		source := fmt.Sprintf("line %d of %s", i+1, name)
		if hashName().MatchString(patterns) {
			patterns = `\` + patterns
			source += ", where # starts a comment unless a backslash precedes it"
		}
		f.probable.AddPatternsWithSource([]byte(patterns), dir, source+"; "+advice)
	}
	return f
}

// probablePattern corrects the usual mistakes in a line.
func probablePattern(line, folder string) string {
	line = decoration().ReplaceAllString(strings.TrimSpace(line), "")
	line = literal.Replace(strings.Trim(line, "\"'`“”„‘’"))

	before, rest, ok := strings.Cut(line, "/"+folder+"/")
	isAbsolute := before != "" && (strings.ContainsAny(before[:1], "/~") || strings.HasPrefix(before[1:], ":"))
	if ok && isAbsolute {
		return "/" + rest
	}
	if strings.HasPrefix(line, "./") {
		return line[1:]
	}
	return line
}

// widenBrackets lets brackets match a letter that is not ASCII, as in [Ää]rzte. The matcher compares
// single bytes, so a wildcard follows for the letter's other bytes.
func widenBrackets(line string) string {
	return brackets().ReplaceAllStringFunc(line, func(match string) string {
		switch {
		case match[0] != '[' || utf8.RuneCountInString(match) == len(match):
			return match
		case strings.ContainsAny(match[1:2], "!^"):
			return "?*"
		}
		return match + "*"
	})
}

// splitPattern adds a line for each pattern that a list or braces probably stand for. It expands
// the first braces, and lets any others match everything.
func splitPattern(pattern string) string {
	if strings.HasPrefix(pattern, "*.") && nextPattern().MatchString(pattern) {
		return pattern + "\n" + nextPattern().ReplaceAllString(pattern, "\n*.")
	}

	at := alternatives().FindStringIndex(pattern)
	if at == nil {
		return pattern
	}

	lines := []string{pattern}
	rest := alternatives().ReplaceAllString(pattern[at[1]:], "*")
	for choice := range strings.SplitSeq(pattern[at[0]+1:at[1]-1], ",") {
		lines = append(lines, pattern[:at[0]]+strings.TrimSpace(choice)+rest)
	}
	return strings.Join(lines, "\n")
}

// doubtError is [errDoubtful] with its cause.
type doubtError struct {
	file   string // the ignore file
	source string // the line, with advice
}

func (e *doubtError) Error() string { return errDoubtful.Error() + " by " + e.source }
func (e *doubtError) Unwrap() error { return errDoubtful }

// doubt returns an error if the author of f probably meant to exclude name.
func (f ignoreFile) doubt(name string, isDir bool) error {
	if isDir {
		name += "/"
	}
	if m := f.probable.MatchDetail(strings.ToLower(name)); m.Ignored {
		return &doubtError{file: f.name, source: m.Source}
	}
	return nil
}
