package streamlog

import (
	"cmp"
	"errors"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/browse"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const exampleWidth = 140

// termExamples is the table of terms in docs/relay/browsing.md, in brief.
var termExamples = []struct{ term, meaning string }{
	{`attic`, "the word, anywhere"},
	{`"front door"`, "the phrase"},
	{`room=attic`, "a field with exactly that value"},
	{`room="bedroom 1"`, "a value with a space"},
	{`state!=ok`, "a field with another value"},
	{`celsius>30`, "a number or date; also <, <= and >="},
}

// emptyResult explains a search without matches.
type emptyResult struct {
	reason  *widgets.Paragraph
	hint    *widgets.Paragraph
	terms   *fyne.Container
	content *container.Scroll
}

func newEmptyResult() *emptyResult {
	e := &emptyResult{
		reason: widgets.NewParagraph("", style.ColorMuted),
		hint:   widgets.NewMessage(theme.ColorNameWarning),
		terms:  widgets.VBox(4),
	}
	for _, example := range termExamples {
		meaning := widgets.NewLabel(example.meaning, style.ColorMuted)
		meaning.Truncate = true
		e.terms.Add(widgets.HBoxGrow(style.SmallGap, 1, widgets.FixedWidth(exampleWidth, widgets.Mono(example.term)), meaning))
	}
	e.terms.Add(widgets.NewParagraph("An entry must match all terms. For a position or a time, use “Go to”.", style.ColorMuted))

	e.content = container.NewVScroll(widgets.Padded(widgets.VBox(style.SmallGap, e.reason, e.hint, e.terms), style.Gap, style.Gap))
	return e
}

func (e *emptyResult) render(v *View) {
	reason := v.emptyReason()
	if reason == "" {
		e.content.Hide()
		return
	}

	l := v.listing
	e.reason.Set(reason)
	e.hint.SetOrHide(cmp.Or(l.hint, browse.SearchHint(l.query.Search)))
	e.terms.Hidden = l.query.Search == "" || !l.search.complete()
	e.content.Show()
	e.content.Refresh()
}

// emptyReason says why the log has no rows, or returns "".
func (v *View) emptyReason() string {
	search := v.listing.search
	switch {
	case search == nil || v.listing.matches() > 0:
		return ""
	case errors.Is(search.err, browse.ErrLocked) && v.Kind() == Folder:
		return "A folder's entries are encrypted. Find its files in the folder's history."
	case errors.Is(search.err, browse.ErrLocked):
		return "This stream is encrypted. Unlock it to search it."
	case !search.complete():
		return ""
	case v.listing.selection.Changes != "":
		return "Nothing matches, or no match has a value in " + nameLabel(v.state.Chart) + "."
	case v.state.bounds != period{}:
		return "Nothing matches in this period."
	default:
		return "Nothing matches."
	}
}
