package streamlog

import (
	"errors"
	"fmt"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/cause"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// banner shows one error or note above the rows.
type banner struct {
	note    string // about the last "Go to" or choice from a menu
	onNote  func()
	message *widgets.Paragraph
	content *fyne.Container
}

func newBanner(onNote func()) *banner {
	message := widgets.NewParagraph("", theme.ColorNameError)
	return &banner{onNote: onNote, message: message, content: widgets.Padded(message, style.Gap, 6)}
}

func (b *banner) showNote(note string) {
	b.note = note
	b.onNote()
}

func (b *banner) showError(err error) { b.showNote(format.Error(err)) }

func (b *banner) hide() { b.content.Hidden = true }

// render shows the most important error or note.
func (b *banner) render(v *View) {
	busy, err := v.listing.status()
	if err == nil && v.chart.pass != nil {
		err = v.chart.pass.err
	}
	if err == nil && v.next != nil {
		busy, err = v.next.status()
	}
	search := v.listing.search
	showsError := b.content.Visible() && b.message.Style.ColorName == theme.ColorNameError
	warning := browse.MatchWarning(v.listing.query.Search)

	switch {
	case v.stream.Damage != "": // the status bar reports it, with the Repair button
		b.hide()
		return
	case cause.Of(err) == cause.CorruptStream:
		v.env.Reload() // this read has found the corruption, and the relay signals no change
		b.hide()
		return
	case errors.Is(err, browse.ErrTooManyValues):
		b.message.SetColored(format.Error(err), theme.ColorNameWarning)
	case err != nil && !errors.Is(err, browse.ErrLocked):
		b.message.SetColored(format.Error(fmt.Errorf("cannot read the stream: %w", err)), theme.ColorNameError)
	case showsError && busy: // the error stays while the retry runs
	case b.note != "":
		b.message.SetColored(b.note, theme.ColorNameWarning)
	case v.listing.hint != "" && v.listing.matches() == 0 && !search.complete():
		b.message.SetColored(v.listing.hint, theme.ColorNameWarning)
	case warning != "" && v.listing.matches() > 0:
		b.message.SetColored(warning, theme.ColorNameWarning)
	case v.listing.truncated():
		b.message.SetColored("The search has stopped at its limit of "+format.Number(maxMatches)+" matches. Add a term or a period to see the others.", theme.ColorNameWarning)
	case v.columns.crowdedOut > 0:
		b.message.SetColored("Widen the window to see "+format.Plural(v.columns.crowdedOut, "more column.", "more columns."), style.ColorMuted)
	default:
		b.hide()
		return
	}
	b.content.Hidden = false
}
