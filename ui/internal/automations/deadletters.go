package automations

import (
	"context"
	"fmt"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxDeadLetters is the length of the list and the most that one request returns.
const maxDeadLetters = 1000

// deadLetterColumns shows the rule, stream and time above the error.
var deadLetterColumns = widgets.Columns{MinFlexWidth: 90, List: []widgets.Column{
	{Style: fyne.TextStyle{Bold: true}, Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Width: 110, Align: fyne.TextAlignTrailing, Color: style.ColorMuted, HidePriority: 1},
	{Width: 74, Align: fyne.TextAlignTrailing, Color: style.ColorMuted},
}, SecondLine: &widgets.Columns{MinFlexWidth: 90, List: []widgets.Column{{Color: theme.ColorNameError}}}}

// deadLetters lists runs that exhausted their attempts and events that a rule
// failed to evaluate.
type deadLetters struct {
	env      *shell.Env
	all      []admin.DeadLetter // newest first
	loaded   bool
	selected admin.DeadLetter // number 0 means none
	reloader *shell.Reloader

	list        *widgets.RowList
	summary     *widgets.Label
	message     *widgets.Paragraph // result of the last bulk operation
	outcome     *fyne.Container    // holds message; hidden while it is empty
	footer      *fyne.Container    // count and bulk buttons
	bulk        *bulkOperation
	pane        *runPane       // detail of a failed run
	title       *widgets.Label // detail of a failed evaluation
	reason      *widgets.Paragraph
	errorText   *widgets.Paragraph
	event       *fyne.Container
	placeholder *fyne.Container
	detail      *fyne.Container
	listView    fyne.CanvasObject
	emptyView   fyne.CanvasObject
	slot        *fyne.Container // holds listView or emptyView
	body        *fyne.Container
}

func newDeadLetters(env *shell.Env, onDone func(error), showAll func()) *deadLetters {
	v := &deadLetters{
		env:       env,
		summary:   widgets.Caption(""),
		message:   widgets.NewParagraph("", theme.ColorNameForeground),
		title:     widgets.Bold(""),
		reason:    widgets.NewParagraph("", theme.ColorNameError),
		errorText: widgets.NewMessage(theme.ColorNameError),
	}
	v.reloader = &shell.Reloader{RunAsync: env.RunAsync, Prepare: v.prepare, OnDone: onDone}
	v.list = widgets.NewRowList(&deadLetterColumns, style.TwoLineRowHeight, (*deadLetterRows)(v))
	v.pane = newRunPane(env, func() {
		if v.pane.Content.Hidden && v.selected.Run != "" { // closed by the user
			v.showDetail(admin.DeadLetter{})
		}
		v.updateLayout()
	})
	v.title.Truncate, v.title.TruncateMiddle = true, true
	open := widgets.NewButton("Open stream", func() {
		env.Navigate(shell.Link{To: shell.ToStream, Stream: v.selected.StreamRef, Position: v.selected.Position})
	})
	open.Importance = widget.LowImportance
	done := widgets.NewIconButton("Acknowledge", theme.ConfirmIcon(), v.acknowledge)
	v.event = container.NewVBox(widgets.Padded(widgets.VBox(10, v.title, v.reason, widgets.HBoxLeft(done, open), v.errorText,
		widgets.NewParagraph(
			"The rule skipped this event and continued. Acknowledge it to remove it from the list.",
			style.ColorMuted,
		)), style.Gap, 12))
	v.event.Hide()
	v.placeholder = widgets.EmptyState(theme.ErrorIcon(), "No dead letter selected", "Select a dead letter to see its error, then retry or skip it.", nil)
	v.detail = container.NewStack(v.placeholder, v.event, v.pane.Content)
	v.createFooter()
	v.listView = widgets.MasterDetail(
		widgets.DetailShare,
		widgets.Card(container.NewBorder(nil, v.footer, nil, nil, v.list.Content())),
		widgets.Card(v.detail),
	)
	v.emptyView = container.NewVBox(widgets.Card(widgets.EmptyState(theme.ErrorIcon(), "No dead letters",
		"Actions that fail on every attempt appear here until you retry or skip them.",
		widgets.NewButton("Show all runs", showAll),
	)))
	v.slot = container.NewStack(widgets.Loading("dead letters"))
	v.outcome = widgets.NewContainer(layout.NewCustomPaddedLayout(0, style.SmallGap, 0, 0), v.message)
	v.outcome.Hide()
	v.body = container.NewBorder(v.outcome, nil, nil, nil, v.slot)
	return v
}

func (v *deadLetters) reload() {
	v.reloader.Reload()
	v.pane.reload()
}

func (v *deadLetters) prepare() func(context.Context) (func(), error) {
	return func(ctx context.Context) (func(), error) {
		all, err := v.env.Owner.DeadLetters(ctx, 0, maxDeadLetters)
		if err != nil {
			return nil, fmt.Errorf("cannot list dead letters: %w", err)
		}
		return func() { v.show(all) }, nil
	}
}

func (v *deadLetters) show(all []admin.DeadLetter) {
	if v.loaded && slices.Equal(v.all, all) {
		return
	}
	top := int(v.list.GetScrollOffset() / (style.TwoLineRowHeight + 1))
	added := 0
	if top < len(v.all) {
		added = slices.IndexFunc(
			append(slices.Clone(all), admin.DeadLetter{}),
			func(l admin.DeadLetter) bool { return l.Number <= v.all[top].Number },
		) - top
	}
	v.all, v.loaded = all, true
	v.updateSummary()
	if v.selected.Run == "" && !slices.Contains(all, v.selected) { // acknowledged; a resolved run stays open
		v.showDetail(admin.DeadLetter{})
	}
	v.updateLayout()
	v.list.Refresh()
	v.list.PreserveScroll(added)
}

// showDetail selects l. The zero value clears the selection.
func (v *deadLetters) showDetail(l admin.DeadLetter) {
	v.selected = l
	v.errorText.SetOrHide("")
	if l.Run == "" {
		v.pane.close()
	} else {
		v.pane.open(admin.RunRef{StreamRef: l.StreamRef, ID: l.Run})
	}
	v.title.Set(l.Rule)
	v.reason.Set(fmt.Sprintf("Evaluation failed at event %s of %s: %s",
		format.Number(l.Position),
		format.FullName(l.StreamRef),
		wording.Sentence(l.Error),
	))
	v.updateLayout()
}

// updateLayout shows the views that match the list and the selection.
func (v *deadLetters) updateLayout() {
	v.event.Hidden = v.selected.Number == 0 || v.selected.Run != ""
	v.placeholder.Hidden = !v.event.Hidden || !v.pane.Content.Hidden
	v.detail.Refresh()
	content := v.listView
	if len(v.all) == 0 && v.selected.Number == 0 {
		content = v.emptyView
	}
	if v.loaded {
		widgets.Swap(v.slot, content)
	}
}

// acknowledge dismisses the selected evaluation failure.
func (v *deadLetters) acknowledge() {
	l := v.selected
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		return v.env.Reload, v.env.Owner.Acknowledge(ctx, l.StreamRef, l.Number)
	}, func(err error) {
		v.errorText.SetOrHide(format.Error(err))
		v.detail.Refresh()
	})
}

func (v *deadLetters) refreshTimes() {
	v.updateSummary()
	v.list.Refresh()
	v.pane.refreshTimes()
}

// deadLetterRows implements widgets.RowModel.
type deadLetterRows deadLetters

func (r *deadLetterRows) Count() int { return len(r.all) }

func (r *deadLetterRows) Row(i int) widgets.RowState {
	l := r.all[i]
	return widgets.RowState{Cells: []string{
		l.Rule,
		streamsShort([]string{l.Name}),
		format.Ago(l.At, r.env.Now()),
		wording.Sentence(l.Error),
	}}
}

func (r *deadLetterRows) SelectedRow() int {
	if r.selected.Number == 0 {
		return -1
	}
	return slices.IndexFunc(r.all, func(l admin.DeadLetter) bool { return l.Number == r.selected.Number })
}

func (r *deadLetterRows) SelectRow(i int) { (*deadLetters)(r).showDetail(r.all[i]) }
