package automations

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

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// scheduleList is the Schedules tab.
type scheduleList struct {
	env      *shell.Env
	all      []admin.Schedule // sorted by space and name
	loaded   bool
	selected admin.RuleRef // zero for none
	reloader *shell.Reloader

	list                *widgets.RowList
	name, next, last    *widgets.Label
	streams             *widgets.Label
	summary, errorText  *widgets.Paragraph
	detailView, detail  *fyne.Container
	placeholder         fyne.CanvasObject
	listView, emptyView fyne.CanvasObject
	body                *fyne.Container
}

var scheduleColumns = widgets.Columns{MinFlexWidth: 120, List: []widgets.Column{
	{Title: "Schedule", TruncateMiddle: true, Style: fyne.TextStyle{Bold: true}, Color: theme.ColorNameForeground},
	{Title: "Stream", Width: 84, Color: style.ColorMuted, HidePriority: 2},
	{Title: "Last tick", Width: 78, Color: theme.ColorNameForeground, HidePriority: 1},
	{Title: "Next tick", Width: 84, Color: theme.ColorNameForeground},
}}

func newScheduleList(env *shell.Env, onDone func(error), edit func(admin.Schedule), create func()) *scheduleList {
	v := &scheduleList{
		env:       env,
		name:      widgets.Title(""),
		next:      widgets.NewLabel("", theme.ColorNameForeground),
		last:      widgets.NewLabel("", theme.ColorNameForeground),
		streams:   widgets.NewLabel("", theme.ColorNameForeground),
		summary:   widgets.NewParagraph("", theme.ColorNameForeground),
		errorText: widgets.NewMessage(theme.ColorNameError),
	}
	v.reloader = &shell.Reloader{RunAsync: env.RunAsync, Prepare: v.prepare, OnDone: onDone}
	v.list = widgets.NewRowList(&scheduleColumns, style.RowHeight, (*scheduleRows)(v))
	for _, w := range []*widgets.Label{v.name, v.next, v.last, v.streams} {
		w.Truncate = true
	}
	v.name.TruncateMiddle = true
	change := widgets.NewIconButton("Edit", theme.DocumentCreateIcon(), func() {
		if i := (*scheduleRows)(v).SelectedRow(); i >= 0 {
			edit(v.all[i])
		}
	})
	v.detailView = container.NewVBox(widgets.Padded(widgets.NewContainer(widgets.FixedHeight(32), v.name), style.Gap, 8), widget.NewSeparator(), widgets.Padded(widgets.VBox(style.SmallGap, v.summary, widgets.VBox(0,
		widgets.InfoRow("Next tick", 0, v.next), widgets.InfoRow("Last tick", 0, v.last), widgets.InfoRow("Stream", 0, v.streams)),
		widgets.HBoxLeft(change, widgets.NewButton("Delete…", v.confirmDelete)), v.errorText), style.Gap, 10))
	v.placeholder = widgets.EmptyState(theme.CalendarIcon(), "No schedule selected", "Select a schedule to see when it ticks.", nil)
	v.detail = container.NewStack(v.placeholder)
	v.listView = widgets.MasterDetail(
		widgets.DetailShare,
		widgets.Card(v.list.WithHeader(widgets.NewHeader(&scheduleColumns))),
		widgets.Card(v.detail),
	)
	v.emptyView = container.NewVBox(widgets.Card(widgets.EmptyState(theme.CalendarIcon(), "No schedules yet",
		"A schedule publishes a tick event at set times, and a rule “At a set time” also runs an action.",
		widgets.NewButton("New schedule…", create),
	)))
	v.body = container.NewStack(widgets.Loading("schedules"))
	return v
}

func (v *scheduleList) content() fyne.CanvasObject { return v.body }

func (v *scheduleList) reload() { v.reloader.Reload() }

func (v *scheduleList) prepare() func(context.Context) (func(), error) {
	return func(ctx context.Context) (func(), error) {
		all, err := v.env.Owner.Schedules(ctx)
		if err != nil {
			return nil, fmt.Errorf("cannot list schedules: %w", err)
		}
		return func() { v.show(all) }, nil
	}
}

func (v *scheduleList) show(all []admin.Schedule) {
	if v.loaded && reflect.DeepEqual(v.all, all) {
		return
	}
	v.all, v.loaded = all, true
	content := v.listView
	if len(all) == 0 {
		content = v.emptyView
	}
	widgets.Swap(v.body, content)
	v.showDetail(v.selected)
	v.list.Refresh()
}

// showDetail selects a schedule, even one that is not listed yet.
func (v *scheduleList) showDetail(ref admin.RuleRef) {
	if ref != v.selected {
		v.errorText.SetOrHide("")
	}
	v.selected = ref
	content := v.placeholder
	if i := (*scheduleRows)(v).SelectedRow(); i >= 0 {
		content = v.detailView
		s := v.all[i]
		v.name.Set(format.WithSpace(s.Space, s.Name))
		summary := s.Summary
		if s.Warning != "" {
			summary += "\nWarning: " + s.Warning
		}
		v.summary.Set(summary)
		v.streams.Set(format.StreamList(s.Space, s.Streams))
		v.refreshTimes()
	}
	v.detail.Objects = []fyne.CanvasObject{content}
	v.detail.Refresh()
}

func (v *scheduleList) exists(ref admin.RuleRef) bool {
	return slices.ContainsFunc(v.all, func(s admin.Schedule) bool { return format.ScheduleRef(s) == ref })
}

func (v *scheduleList) refreshTimes() {
	v.list.Refresh()
	if i := (*scheduleRows)(v).SelectedRow(); i >= 0 {
		s, now := v.all[i], v.env.Now()
		next := nextTick(s, now)
		if !s.Next.IsZero() {
			next = s.Next.Local().Format(time.DateTime)
			if s.Next.Sub(now) < time.Hour {
				next += " · " + timeUntil(s.Next, now)
			}
		}
		v.next.Set(next)
		v.last.Set(format.Timestamp(s.Last, now))
	}
}

func nextTick(s admin.Schedule, now time.Time) string {
	if s.Next.IsZero() {
		return "never"
	}
	return shortTime(s.Next, now)
}

func (v *scheduleList) confirmDelete() {
	ref := v.selected
	shell.Confirm(widgets.WindowOf(v.body), "Delete schedule “"+format.ShortenMiddle(ref.Name, format.MaxTitleLen)+"”?",
		"The schedule will stop ticking. Rules that wait for its ticks are kept, but no longer run.", "Delete", func() { v.delete(ref) })
}

func (v *scheduleList) delete(ref admin.RuleRef) {
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		return v.env.Reload, v.env.Owner.DropSchedule(ctx, ref.Space, ref.Name)
	}, func(err error) {
		v.errorText.SetOrHide(format.Error(err))
		v.detail.Refresh()
	})
}

// scheduleRows implements widgets.RowModel.
type scheduleRows scheduleList

func (r *scheduleRows) Count() int { return len(r.all) }

func (r *scheduleRows) Row(i int) widgets.RowState {
	s, now := r.all[i], r.env.Now()
	return widgets.RowState{Cells: []string{
		format.WithSpace(s.Space, s.Name),
		streamsShort(s.Streams),
		format.Ago(s.Last, now),
		nextTick(s, now),
	}}
}

func (r *scheduleRows) SelectedRow() int {
	return slices.IndexFunc(r.all, func(s admin.Schedule) bool { return format.ScheduleRef(s) == r.selected })
}

func (r *scheduleRows) SelectRow(i int) {
	(*scheduleList)(r).showDetail(format.ScheduleRef(r.all[i]))
}
