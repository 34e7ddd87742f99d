package ruleeditor

import (
	"regexp"
	"strings"

	"hearth/internal/base/lazyregexp"
)

// formWords replaces the terms and cures of a rule file with those of the form. It works on the
// relay's sentences. An unknown sentence stays as it is.
var formWords = []struct {
	pattern func() *regexp.Regexp
	words   string
}{
	{lazyregexp.New(`(passed the filter, in [\d,]+) scope`), "$1 group"},
	{lazyregexp.New(`move that test to "is", .*`), "for such a test, choose Edit as text, and follow the recipe “Motion light”; if the test selects a device, add its field to Group by instead"},
	{lazyregexp.New(`(matched|failed|test in) "is"`), "$1 the start"},
	{lazyregexp.New(`(matched|test in) "until"`), "$1 the end"},
	{lazyregexp.New(`both is and until`), "both “Starts if” and “Ends if”"},
	{lazyregexp.New(`the filter dropped a report`), "“Only if” dropped a report"},
	{lazyregexp.New(`(one shared|(?:start|end) the) state`), "$1 condition"},
	{lazyregexp.New(`still reports the condition`), "still reports it"},
	{lazyregexp.New(`(each sensor[ a-z]*, add .*) to the scope`), "$1 to Group by"},
	{lazyregexp.New(`the rule's scope requires`), "Group by needs"},
	{lazyregexp.New(`list each type, or use a where filter.*`), "tick each type in the list"},
	{lazyregexp.New(`\b(eq|ne|[lg][te]|in) (compares text|cannot compare|never matches with)`), "the test $2"},
	{lazyregexp.New(`replace this test with \{kind: cel.*`), "enter the number again, and the form converts the text"},
	{lazyregexp.New(`of the state; add fire: both to the pattern`), "of the condition; under Fire, choose “At the start and at the end”"},
	{lazyregexp.New(`in a rule with the pattern state and fire: both`), "with “A condition holds”"},
}

// warningPlace matches the start of a warning about a path in the source.
var warningPlace = lazyregexp.New(warningLine + `(when|then|scope|expires)[\w.]*: `)

// reword returns a preview in the words of the form.
func (f *form) reword(preview string) string {
	var text strings.Builder
	for line := range strings.Lines(preview) {
		if !strings.HasPrefix(line, alertLabel) { // the alert is the user's text
			for _, w := range formWords {
				line = w.pattern().ReplaceAllString(line, w.words)
			}
		}
		text.WriteString(line)
	}

	return warningPlace().ReplaceAllStringFunc(text.String(), func(start string) string {
		r := f.rowAt(strings.TrimSuffix(start[len(warningLine):], ": "))
		if r == nil || r.label.Text == "" || r.label.Text == "and" {
			return warningLine
		}
		return warningLine + r.label.Text + ": "
	})
}
