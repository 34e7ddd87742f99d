package events

import (
	"slices"
	"strings"

	"fyne.io/fyne/v2"

	"hearth/relay/console"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// eventFilter holds the controls that filter events by text, type and actor.
type eventFilter struct {
	facets   *facets
	onChange func()
	updating bool // suppresses callbacks during programmatic changes
	text     *widgets.Entry
	types    *typeSelect
	actor    *widgets.DropDown
	content  fyne.CanvasObject

	// participants maps displayed actor names to participants. It keeps the former names
	// of devices, because one may be selected.
	participants map[string]string
}

const (
	allActors = "All actors"

	// maxQueryLen is in characters and exceeds any name or ID.
	maxQueryLen = 300
)

func newEventFilter(onChange func()) *eventFilter {
	f := &eventFilter{facets: new(facets), participants: make(map[string]string), text: widgets.NewEntry()}
	f.onChange = func() {
		if !f.updating {
			onChange()
		}
	}
	f.text.SetPlaceHolder("Filter")
	f.text.OnChanged = widgets.GuardArg(func(string) { f.onChange() })
	f.types = newTypeSelect(f.onChange)
	f.actor = widgets.NewDropDown([]string{allActors}, func(string) {})
	f.actor.SetSelected(allActors)
	f.actor.OnChanged = widgets.GuardArg(func(string) { f.onChange() })
	f.content = widgets.NewContainer(filterLayout{}, f.text, f.types, f.actor)
	return f
}

// filterLayout arranges a text field and two drop-down lists that grow with the row.
type filterLayout struct{}

const (
	// Each drop-down list gets selectShare of the row. The minimum width fits most
	// values, the maximum nearly all.
	selectShare    = 0.34
	minSelectWidth = 104
	maxSelectWidth = 150

	minTextWidth = 72
)

func (filterLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	height := float32(0)
	for _, o := range objects {
		height = max(height, o.MinSize().Height)
	}
	return fyne.NewSize(minTextWidth+2*(style.SmallGap+minSelectWidth), height)
}

func (filterLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	selectWidth := min(max(size.Width*selectShare, minSelectWidth), maxSelectWidth)
	textWidth := size.Width - 2*(style.SmallGap+selectWidth)
	x := float32(0)
	for i, width := range []float32{textWidth, selectWidth, selectWidth} {
		objects[i].Move(fyne.NewPos(x, 0))
		objects[i].Resize(fyne.NewSize(width, size.Height))
		x += width + style.SmallGap
	}
}

func (f *eventFilter) query() console.EventQuery {
	text := []rune(strings.TrimSpace(f.text.Text))
	q := console.EventQuery{Text: string(text[:min(len(text), maxQueryLen)]), Types: f.types.selection()}
	if f.actor.Selected != allActors {
		q.Actor = f.participants[f.actor.Selected]
	}
	return q
}

// active reports whether any condition is set.
func (f *eventFilter) active() bool {
	q := f.query()
	return q.Text != "" || q.Actor != "" || len(q.Types) > 0
}

// reset clears all conditions.
func (f *eventFilter) reset() {
	f.updating = true
	f.text.SetText("")
	f.types.clear()
	f.actor.SetSelected(allActors)
	f.updating = false
	f.onChange()
}

// resetFacets clears the conditions and the options for a new stream.
func (f *eventFilter) resetFacets() {
	f.facets = new(facets)
	clear(f.participants)
	f.reset()
	f.types.setTypes(nil)
	f.actor.SetOptions([]string{allActors})
}

// refresh updates the options from the facets.
func (f *eventFilter) refresh(keys []console.Key) {
	types, actors := f.facets.all()
	f.types.setTypes(types)
	options := []string{allActors}
	for _, a := range actors {
		name := actorName(a, keys)
		f.participants[name] = a.Participant()
		options = append(options, name)
	}
	slices.Sort(options[1:])
	if options = slices.Compact(options); !slices.Equal(options, f.actor.Options) {
		f.actor.SetOptions(options)
	}
}
