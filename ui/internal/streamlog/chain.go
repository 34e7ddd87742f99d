package streamlog

import (
	"context"
	"fmt"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/relay/admin/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// initialChainScan is the number of events scanned on each side of an opened event.
// Related events are usually close together, and browsing the list must stay fast. The
// user can extend the scan to admin.MaxScan.
const initialChainScan = 2000

// maxChainTypeLen is in characters and leaves space for the summary.
const maxChainTypeLen = 24

// chainView shows the causes and effects of an event as links.
type chainView struct {
	env      *shell.Env
	goTo     func(admin.Event)
	setTitle func(string) // sets the tab's title
	ref      admin.StreamRef
	position uint64 // 0 for none

	lines      []*chainLine
	rows       *fyne.Container
	moreButton *widgets.Button
	scroll     *container.Scroll
	content    *fyne.Container
}

// chainLine is a link to a related event.
type chainLine struct {
	*widgets.Clickable
	event admin.Event
	when  *widgets.Label
}

func newChainView(env *shell.Env, goTo func(admin.Event), setTitle func(string)) *chainView {
	v := &chainView{env: env, goTo: goTo, setTitle: setTitle, rows: widgets.VBox(2)}
	v.moreButton = widgets.NewButton("Search further", func() { v.read(admin.MaxScan) })
	v.moreButton.Importance = widget.LowImportance
	v.scroll = container.NewVScroll(widgets.NewContainer(layout.NewCustomPaddedLayout(4, 4, 0, style.SmallGap), v.rows)) // aligned with the tabs
	v.content = container.NewStack(v.scroll)
	return v
}

// setEvent loads the chain of an event. Position 0 clears the view.
func (v *chainView) setEvent(ref admin.StreamRef, position uint64) {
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
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		chain, err := v.env.Owner.Chain(ctx, ref, position, scan)
		return func() {
			if current() {
				v.show(chain)
			}
		}, err
	}, func(err error) {
		if current() {
			v.showMessage(format.Error(fmt.Errorf("cannot load the chain: %w", err)))
		}
	})
}

// showMessage replaces the chain with a message.
func (v *chainView) showMessage(text string) {
	v.setTitle("Chain")
	v.lines = nil
	v.rows.Objects = []fyne.CanvasObject{widgets.Padded(widgets.NewParagraph(text, style.ColorMuted), style.SmallGap, 0)}
	v.rows.Refresh()
}

func (v *chainView) show(c admin.Chain) {
	title := "Chain"
	if n := len(c.Causes) + len(c.Effects); n > 0 {
		title += " · " + format.Number(n)
	}
	v.setTitle(title)
	v.lines = nil
	v.rows.RemoveAll()
	v.addSection("Causes", c.Causes, causeNotes(c))
	v.addSection("Effects", c.Effects, effectNotes(c))
	if c.From > 1 || c.To < c.Head {
		v.moreButton.Enable()
		scanned := widgets.Caption(fmt.Sprintf("Searched events %s to %s.", format.Number(c.From), format.Number(c.To)))
		v.rows.Add(widgets.Padded(widgets.HBoxLeft(scanned, v.moreButton), style.SmallGap, 0))
	}
	v.scroll.ScrollToTop()
	v.rows.Refresh()
}

func (v *chainView) addSection(title string, related []admin.Related, notes []string) {
	v.rows.Add(widgets.Padded(widgets.Bold(title), style.SmallGap, 4))
	for _, r := range related {
		line := v.newLine(r)
		v.lines = append(v.lines, line)
		v.rows.Add(line.Clickable)
	}
	for _, note := range notes {
		v.rows.Add(widgets.Padded(widgets.SmallPrint(note), style.SmallGap, 0))
	}
}

func (v *chainView) newLine(r admin.Related) *chainLine {
	what := widgets.NewLabel(render.Line(r.Type, maxChainTypeLen), theme.ColorNamePrimary)
	summary := widgets.Caption(r.Summary)
	if text := relationLabels[r.Relation]; text != "" {
		summary.Set(text + " · " + r.Summary)
	}
	summary.Truncate = true
	l := &chainLine{event: r.Event, when: widgets.Caption(format.Ago(r.At, v.env.Now()))}
	l.Clickable = widgets.NewClickable(
		widgets.NewContainer(
			widgets.FixedHeight(26),
			widgets.Padded(widgets.HBoxGrow(style.SmallGap, 1, what, summary, l.when), style.SmallGap, 0),
		),
		func() { v.goTo(r.Event) },
	)
	return l
}

var relationLabels = map[admin.Relation]string{
	admin.RelationBegan:   "started the chain",
	admin.RelationMatched: "matched the rule",
	admin.RelationFired:   "rule fired",
	admin.RelationRan:     "rule ran",
}

func (v *chainView) refreshTimes() {
	for _, l := range v.lines {
		l.when.Set(format.Ago(l.event.At, v.env.Now()))
	}
}

// causeNotes explains missing causes.
func causeNotes(c admin.Chain) (notes []string) {
	where := "in this stream"
	if c.From > 1 {
		where = "since event " + format.Number(c.From)
	}
	if c.MoreCauses {
		notes = append(notes, "More causes are not shown.")
	}
	if c.Began != "" && !admin.Has(c.Causes, admin.RelationBegan) {
		notes = append(notes, fmt.Sprintf(
			"The chain's first event, %s, was not found %s.",
			render.Line(c.Began, format.MaxLineLen),
			where,
		))
	}
	if c.Firing != "" && !admin.Has(c.Causes, admin.RelationFired) {
		notes = append(notes, fmt.Sprintf("Firing %s was not found %s.", render.Line(c.Firing, format.MaxLineLen), where))
	}
	if c.Run != "" && !admin.Has(c.Causes, admin.RelationRan) {
		notes = append(notes, fmt.Sprintf("Run %s was not found %s.", render.Line(c.Run, format.MaxLineLen), where))
	}
	if len(c.Causes) == 0 && len(notes) == 0 {
		notes = append(notes, "None. This event started the chain.")
	}
	return notes
}

// effectNotes explains missing effects.
func effectNotes(c admin.Chain) []string {
	switch {
	case c.MoreEffects:
		return []string{"More effects are not shown."}
	case len(c.Effects) > 0:
		return nil
	case c.To < c.Head:
		return []string{"None up to event " + format.Number(c.To) + "."}
	default:
		return []string{"None so far."}
	}
}
