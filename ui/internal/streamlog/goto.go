package streamlog

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"fyne.io/fyne/v2"

	"hearth/internal/input"
	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

// FocusGoTo gives the keyboard to the "Go to" field, and selects its text.
func (v *View) FocusGoTo() {
	v.focus(v.goToField)
	v.goToField.TypedShortcut(&fyne.ShortcutSelectAll{})
}

// Reveal lifts the search and the grouping, and opens the entry at a position.
func (v *View) Reveal(position uint64) {
	v.liftFilter()
	v.goToPosition(position)
}

// goTo opens the entry at a typed position, cursor or time. It ends the grouping, because only the
// log has a place for the entry.
func (v *View) goTo(text string) {
	v.cancelGoTo()
	if strings.TrimSpace(text) == "" {
		v.render()
		return
	}

	target, err := input.ParseTarget(text, v.env.Now())
	if err != nil {
		v.showError(err)
		return
	}

	if v.listing.groups != nil {
		v.leaveGroups(v.filter.text.Text)
	}
	switch {
	case target.Cursor != "":
		v.goToCursor(target.Cursor)
	case !target.Time.IsZero():
		v.goToTime(target.Time)
	default:
		v.goToPosition(target.Position)
	}
}

func (v *View) goToPosition(position uint64) {
	v.lookUp(func(_ context.Context, s console.Stream) (uint64, string, error) {
		if position > s.Head {
			return s.Head, fmt.Sprintf("The stream ends at position %s, before %s.", format.Number(s.Head), format.Number(position)), nil
		}
		return position, "", nil
	})
}

func (v *View) goToCursor(cursor string) {
	v.lookUp(func(ctx context.Context, s console.Stream) (uint64, string, error) {
		verdict, err := v.env.Console.Check(ctx, s.StreamRef, cursor)
		switch {
		case err != nil:
			return 0, "", err
		case verdict.Identity != s.Identity:
			return 0, "", errors.New("this cursor belongs to another stream")
		case verdict.Answer != console.AnswerEntries:
			return verdict.Position, console.ExplainVerdict(verdict, s).What, nil
		default:
			return verdict.Position, "", nil
		}
	})
}

func (v *View) goToTime(t time.Time) {
	reader := v.reader
	v.lookUp(func(ctx context.Context, s console.Stream) (position uint64, note string, err error) {
		position, err = reader.PositionAt(ctx, t)
		if position == s.Head && t.Sub(s.WrittenAt) > time.Second {
			note = "The stream ends before " + format.DateTime(t) + "."
		}
		return position, note, err
	})
}

// lookUp runs find in the background, and opens the position that it returns. It reads the stream
// first, because the window's copy may lack the newest entries.
func (v *View) lookUp(find func(context.Context, console.Stream) (position uint64, note string, err error)) {
	v.cancelGoTo()
	ref := v.stream.StreamRef
	v.goToJob = v.env.StartJob(func(ctx context.Context) (func(), error) {
		s, err := v.env.Console.Stream(ctx, ref)
		if err != nil {
			return nil, err
		}

		position, note, err := find(ctx, s)
		return func() {
			v.target = min(max(position, 1), s.Head)
			v.note = note
			v.render()
			v.env.Reload()
		}, err
	}, v.showError)
}

// openTarget opens the match that is nearest to the target, as soon as the listing has reached it.
func (v *View) openTarget() {
	l := v.listing
	reached := v.target <= l.head
	if l.search != nil {
		reached = (l.truncated() || l.search.oldest <= v.target) && v.target <= l.search.newest
	}
	if v.target == 0 || !reached || l.total() == 0 {
		return
	}

	position := l.nearest(v.target)
	v.target = 0
	l.include(position)
	v.openEntry(position, v.list.Center)
	if widgets.WindowOf(v.Content).Canvas().Focused() == v.goToField {
		v.focus(v.list)
	}
}

func (v *View) showError(err error) {
	v.note = format.Error(err)
	v.render()
}

func (v *View) cancelGoTo() {
	v.goToJob.Cancel()
	v.target = 0
	v.note = ""
}
