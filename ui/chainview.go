package ui

import (
	"context"
	"fmt"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/relay/console/render"
)

// initialChainScan is the number of events scanned on each side of an opened event. Related events are
// usually close together, and browsing the list must stay fast. The user can extend the
// scan to console.MaxScan.
const initialChainScan = 2000

// maxChainTypeLen is in characters and leaves space for the summary.
const maxChainTypeLen = 24

// chainView shows the causes and effects of an event as links.
type chainView struct {
	env      *env
	goTo     func(console.Event)
	setTitle func(string) // sets the tab's title
	ref      console.StreamRef
	position uint64 // 0 for none
	chain    console.Chain

	lines      []*chainLine
	rows       *fyne.Container
	moreButton *widget.Button
	scroll     *container.Scroll
	content    *fyne.Container
}

// chainLine is a link to a related event.
type chainLine struct {
	*clickable
	event console.Event
	when  *label
}

func newChainView(s *env, goTo func(console.Event), setTitle func(string)) *chainView {
	v := &chainView{env: s, goTo: goTo, setTitle: setTitle, rows: vBox(2)}
	v.moreButton = newButton("Search further", func() { v.read(console.MaxScan) })
	v.moreButton.Importance = widget.LowImportance
	v.scroll = container.NewVScroll(newContainer(layout.NewCustomPaddedLayout(4, 4, 0, smallGap), v.rows)) // aligned with the tabs
	v.content = container.NewStack(v.scroll)
	return v
}

// setEvent loads the chain of an event. Position 0 clears the view.
func (v *chainView) setEvent(ref console.StreamRef, position uint64) {
	v.ref, v.position = ref, position
	v.showMessage("Loading…")
	if position > 0 {
		v.read(initialChainScan)
	}
}

func (v *chainView) read(scan int) {
	ref, position := v.ref, v.position
	current := func() bool { return v.ref == ref && v.position == position }
	v.moreButton.Disable()
	v.env.runAsync(func(ctx context.Context) (func(), error) {
		chain, err := v.env.console.Chain(ctx, ref, position, scan)
		return func() {
			if current() {
				v.show(chain)
			}
		}, err
	}, func(err error) {
		if current() {
			v.showMessage(sentence("cannot load the chain: " + err.Error()))
		}
	})
}

// showMessage replaces the chain with a message.
func (v *chainView) showMessage(text string) {
	v.setTitle("Chain")
	v.lines = nil
	v.rows.Objects = []fyne.CanvasObject{padded(newParagraph(text, colorMuted), smallGap, 0)}
	v.rows.Refresh()
}

func (v *chainView) show(c console.Chain) {
	v.chain = c
	title := "Chain"
	if n := len(c.Causes) + len(c.Effects); n > 0 {
		title += " · " + number(n)
	}
	v.setTitle(title)
	v.lines = nil
	v.rows.RemoveAll()
	v.addSection("Causes", c.Causes, causeNotes(c))
	v.addSection("Effects", c.Effects, effectNotes(c))
	if c.From > 1 || c.To < c.Head {
		v.moreButton.Enable()
		scanned := caption(fmt.Sprintf("Searched events %s to %s.", number(c.From), number(c.To)))
		v.rows.Add(padded(hBoxLeft(scanned, v.moreButton), smallGap, 0))
	}
	v.scroll.ScrollToTop()
	v.rows.Refresh()
}

func (v *chainView) addSection(title string, related []console.Related, notes []string) {
	v.rows.Add(padded(bold(title), smallGap, 4))
	for _, r := range related {
		line := v.newLine(r)
		v.lines = append(v.lines, line)
		v.rows.Add(line.clickable)
	}
	for _, note := range notes {
		v.rows.Add(padded(smallPrint(note), smallGap, 0))
	}
}

func (v *chainView) newLine(r console.Related) *chainLine {
	what := newLabel(render.Line(r.Type, maxChainTypeLen), theme.ColorNamePrimary)
	summary := caption(r.Summary)
	if text := relationLabels[r.Relation]; text != "" {
		summary.set(text + " · " + r.Summary)
	}
	summary.truncate = true
	l := &chainLine{event: r.Event, when: caption(ago(r.At, v.env.now()))}
	l.clickable = newClickable(newContainer(fixedHeight(26), padded(hBoxGrow(smallGap, 1, what, summary, l.when), smallGap, 0)), func() { v.goTo(r.Event) })
	return l
}

var relationLabels = map[console.Relation]string{
	console.RelationBegan:   "started the chain",
	console.RelationMatched: "matched the rule",
	console.RelationFired:   "rule fired",
	console.RelationRan:     "rule ran",
}

func (v *chainView) refreshTimes() {
	for _, l := range v.lines {
		l.when.set(ago(l.event.At, v.env.now()))
	}
}

// causeNotes explains missing causes.
func causeNotes(c console.Chain) (notes []string) {
	where := "in this stream"
	if c.From > 1 {
		where = "since event " + number(c.From)
	}
	if c.MoreCauses {
		notes = append(notes, "More causes are not shown.")
	}
	if c.Began != "" && !console.Has(c.Causes, console.RelationBegan) {
		notes = append(notes, fmt.Sprintf("The chain's first event, %s, was not found %s.", render.Line(c.Began, maxLineLen), where))
	}
	if c.Firing != "" && !console.Has(c.Causes, console.RelationFired) {
		notes = append(notes, fmt.Sprintf("Firing %s was not found %s.", render.Line(c.Firing, maxLineLen), where))
	}
	if c.Run != "" && !console.Has(c.Causes, console.RelationRan) {
		notes = append(notes, fmt.Sprintf("Run %s was not found %s.", render.Line(c.Run, maxLineLen), where))
	}
	if len(c.Causes) == 0 && len(notes) == 0 {
		notes = append(notes, "None. This event started the chain.")
	}
	return notes
}

// effectNotes explains missing effects.
func effectNotes(c console.Chain) []string {
	switch {
	case c.MoreEffects:
		return []string{"More effects are not shown."}
	case len(c.Effects) > 0:
		return nil
	case c.To < c.Head:
		return []string{"None up to event " + number(c.To) + "."}
	default:
		return []string{"None so far."}
	}
}
