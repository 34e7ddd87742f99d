package streamlog

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"hearth/internal/base/input"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// goToField is the field "Go to". It finds the position of the entry to open.
type goToField struct {
	env    *shell.Env
	state  *state
	banner *banner
	text   *widgets.Entry

	stream admin.StreamRef
	job    *shell.Job
	target uint64 // the position to open once the search reaches it; 0 for none
}

func newGoToField(env *shell.Env, s *state, b *banner) *goToField {
	g := &goToField{env: env, state: s, banner: b, text: widgets.NewEntry()}
	g.text.OnSubmitted = widgets.GuardArg(g.find)
	return g
}

// find looks up a typed position, cursor or time. It ends the grouping, because only the
// log has a place for the entry.
func (g *goToField) find(text string) {
	g.cancel()
	if strings.TrimSpace(text) == "" {
		g.banner.showNote("")
		return
	}

	target, err := input.ParseTarget(text, g.env.Now())
	if err != nil {
		g.banner.showError(err)
		return
	}

	if g.state.showsGroups() {
		g.state.leaveGroups(g.state.Search)
		g.state.changed()
	}
	switch {
	case target.Cursor != "":
		g.findCursor(target.Cursor)
	case !target.Time.IsZero():
		g.findTime(target.Time)
	default:
		g.findPosition(target.Position)
	}
}

func (g *goToField) findPosition(position uint64) {
	g.lookUp(func(_ context.Context, s admin.Stream) (uint64, string, error) {
		if position > s.Head {
			return s.Head, fmt.Sprintf("The stream ends at position %s, before %s.", format.Number(s.Head), format.Number(position)), nil
		}
		return position, "", nil
	})
}

func (g *goToField) findCursor(cursor string) {
	g.lookUp(func(ctx context.Context, s admin.Stream) (uint64, string, error) {
		verdict, err := g.env.Owner.Check(ctx, s.StreamRef, cursor)
		switch {
		case err != nil:
			return 0, "", err
		case verdict.Identity != s.Identity:
			return 0, "", errors.New("this cursor belongs to another stream")
		case verdict.Answer != admin.AnswerEntries:
			return verdict.Position, refusal.ExplainVerdict(verdict, s).What, nil
		default:
			return verdict.Position, "", nil
		}
	})
}

func (g *goToField) findTime(t time.Time) {
	g.lookUp(func(ctx context.Context, s admin.Stream) (position uint64, note string, err error) {
		position, err = browse.NewReader(g.env.Owner, s).PositionAt(ctx, t)
		if position == s.Head && t.Sub(s.WrittenAt) > time.Second {
			note = "The stream ends before " + format.DateTime(t) + "."
		}
		return position, note, err
	})
}

// lookUp runs find in the background, and makes its result the target. It reads the stream
// first, because the window's copy may lack the newest entries.
func (g *goToField) lookUp(find func(context.Context, admin.Stream) (position uint64, note string, err error)) {
	g.cancel()
	ref := g.stream
	g.job = g.env.StartJob(func(ctx context.Context) (func(), error) {
		s, err := g.env.Owner.Stream(ctx, ref)
		if err != nil {
			return nil, err
		}

		position, note, err := find(ctx, s)
		return func() {
			g.target = min(max(position, 1), s.Head)
			g.banner.showNote(note)
			g.env.Reload()
		}, err
	}, g.banner.showError)
}

// take returns the match that is nearest to the target, once, as soon as l has reached the target.
func (g *goToField) take(l *listing) (position uint64, ok bool) {
	reached := g.target <= l.head
	if l.search != nil {
		reached = (l.truncated() || l.search.oldest <= g.target) && g.target <= l.search.newest
	}
	if reached && l.total() == 0 && (l.search == nil || l.search.complete()) {
		g.target = 0 // a later match must not open by itself
	}
	if g.target == 0 || !reached || l.total() == 0 {
		return 0, false
	}

	position = l.nearest(g.target)
	g.target = 0
	return position, true
}

func (g *goToField) cancel() {
	g.job.Cancel()
	g.target = 0
	g.banner.note = ""
}

// clear is like cancel, but also empties the field.
func (g *goToField) clear() {
	g.cancel()
	g.text.SetText("")
}

func (g *goToField) reset(s admin.Stream) {
	g.clear()
	g.stream = s.StreamRef
}
