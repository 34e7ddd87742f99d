package ui

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// scheduleList is the Schedules tab.
type scheduleList struct {
	env      *env
	console  console.Automations
	all      []console.Schedule // sorted by space and name
	loaded   bool
	selected console.RuleRef // zero for none
	reloader *reloader

	list                *rowList
	name, next, last    *label
	streams             *label
	summary, errorText  *paragraph
	detailView, detail  *fyne.Container
	placeholder         fyne.CanvasObject
	listView, emptyView fyne.CanvasObject
	body                *fyne.Container
}

var scheduleColumns = columns{minFlexWidth: 120, list: []column{
	{title: "Schedule", truncateMiddle: true, style: fyne.TextStyle{Bold: true}, color: theme.ColorNameForeground},
	{title: "Stream", width: 84, color: colorMuted, hidePriority: 2},
	{title: "Last tick", width: 78, color: theme.ColorNameForeground, hidePriority: 1},
	{title: "Next tick", width: 84, color: theme.ColorNameForeground},
}}

func newScheduleList(s *env, a console.Automations, onDone func(error), edit func(console.Schedule), create func()) *scheduleList {
	v := &scheduleList{
		env: s, console: a, name: bold(""), next: newLabel("", theme.ColorNameForeground), last: newLabel("", theme.ColorNameForeground),
		streams: newLabel("", theme.ColorNameForeground), summary: newParagraph("", theme.ColorNameForeground), errorText: newMessage(theme.ColorNameError),
	}
	v.reloader = &reloader{runAsync: s.runAsync, prepare: v.prepare, onDone: onDone}
	v.list = newRowList(&scheduleColumns, rowHeight, (*scheduleRows)(v))
	for _, w := range []*label{v.name, v.next, v.last, v.streams} {
		w.truncate = true
	}
	v.name.truncateMiddle, v.name.sizeName = true, theme.SizeNameSubHeadingText
	change := newIconButton("Edit", theme.DocumentCreateIcon(), func() {
		if i := (*scheduleRows)(v).selectedRow(); i >= 0 {
			edit(v.all[i])
		}
	})
	v.detailView = container.NewVBox(padded(newContainer(fixedHeight(32), v.name), gap, 8), widget.NewSeparator(), padded(vBox(smallGap, v.summary, vBox(0,
		infoRow("Next tick", 0, v.next), infoRow("Last tick", 0, v.last), infoRow("Stream", 0, v.streams)),
		hBoxLeft(change, newButton("Delete…", v.confirmDelete)), v.errorText), gap, 10))
	v.placeholder = emptyState("No schedule selected", newParagraph("Select a schedule to see when it ticks.", colorMuted))
	v.detail = container.NewStack(v.placeholder)
	v.listView = newContainer(masterDetail{}, card(v.list.withHeader(newHeader(&scheduleColumns))), card(v.detail))
	v.emptyView = container.NewVBox(card(emptyState("No schedules yet",
		newContainer(maxWidth(readableWidth), newParagraph("A schedule publishes a tick event to a stream at set times. Add a rule for tick events to act on them.", colorMuted)),
		hBoxLeft(newButton("New schedule…", create)),
	)))
	v.body = container.NewStack(container.NewVBox(newLabel("Loading schedules…", colorMuted)))
	return v
}

func (v *scheduleList) content() fyne.CanvasObject { return v.body }

func (v *scheduleList) reload() { v.reloader.reload() }

func (v *scheduleList) prepare() func(context.Context) (func(), error) {
	return func(ctx context.Context) (func(), error) {
		all, err := v.console.Schedules(ctx)
		if err != nil {
			return nil, fmt.Errorf("cannot list schedules: %w", err)
		}
		return func() { v.show(all) }, nil
	}
}

func (v *scheduleList) show(all []console.Schedule) {
	if v.loaded && reflect.DeepEqual(v.all, all) {
		return
	}
	v.all, v.loaded = all, true
	content := v.listView
	if len(all) == 0 {
		content = v.emptyView
	}
	swap(v.body, content)
	v.showDetail(v.selected)
	v.list.Refresh()
}

// showDetail selects a schedule, even one that is not listed yet.
func (v *scheduleList) showDetail(ref console.RuleRef) {
	if ref != v.selected {
		v.errorText.setOrHide("")
	}
	v.selected = ref
	content := v.placeholder
	if i := (*scheduleRows)(v).selectedRow(); i >= 0 {
		content = v.detailView
		s := v.all[i]
		v.name.set(withSpace(s.Space, s.Name))
		v.summary.set(s.Told)
		v.streams.set(streamList(s.Space, s.Streams))
		v.refreshTimes()
	}
	v.detail.Objects = []fyne.CanvasObject{content}
	v.detail.Refresh()
}

func (v *scheduleList) exists(ref console.RuleRef) bool {
	return slices.ContainsFunc(v.all, func(s console.Schedule) bool { return refOf(s) == ref })
}

func refOf(s console.Schedule) console.RuleRef { return console.RuleRef{Space: s.Space, Name: s.Name} }

func (v *scheduleList) refreshTimes() {
	v.list.Refresh()
	if i := (*scheduleRows)(v).selectedRow(); i >= 0 {
		s, now := v.all[i], v.env.now()
		next := nextTick(s, now)
		if !s.Next.IsZero() {
			next = s.Next.Local().Format(time.DateTime)
			if s.Next.Sub(now) < time.Hour {
				next += " · " + timeUntil(s.Next, now)
			}
		}
		v.next.set(next)
		v.last.set(timestamp(s.Last, now))
	}
}

func nextTick(s console.Schedule, now time.Time) string {
	if s.Next.IsZero() {
		return "never"
	}
	return shortTime(s.Next, now)
}

func (v *scheduleList) confirmDelete() {
	ref := v.selected
	confirm(windowOf(v.body), "Delete schedule “"+shortenMiddle(ref.Name, maxTitleLen)+"”?",
		"The schedule will stop ticking. Rules that use its ticks are kept.", "Delete", func(yes bool) {
			if yes {
				v.delete(ref)
			}
		})
}

func (v *scheduleList) delete(ref console.RuleRef) {
	v.env.runAsync(func(ctx context.Context) (func(), error) {
		return v.env.reload, v.console.DropSchedule(ctx, ref.Space, ref.Name)
	}, func(err error) {
		v.errorText.setOrHide(sentence(err.Error()))
		v.detail.Refresh()
	})
}

// scheduleRows implements widgets.RowModel.
type scheduleRows scheduleList

func (r *scheduleRows) count() int { return len(r.all) }

func (r *scheduleRows) row(i int) rowState {
	s, now := r.all[i], r.env.now()
	return rowState{cells: []string{withSpace(s.Space, s.Name), streamsShort(s.Streams), ago(s.Last, now), nextTick(s, now)}}
}

func (r *scheduleRows) selectedRow() int {
	return slices.IndexFunc(r.all, func(s console.Schedule) bool { return refOf(s) == r.selected })
}

func (r *scheduleRows) selectRow(i int) {
	(*scheduleList)(r).showDetail(refOf(r.all[i]))
}
