package ui

import (
	"context"
	"fmt"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// maxDeadLetters is the length of the list and the most that one request returns.
const maxDeadLetters = 1000

// deadLetterColumns shows the rule, stream and time above the error.
var deadLetterColumns = columns{minFlexWidth: 90, list: []column{
	{style: fyne.TextStyle{Bold: true}, color: theme.ColorNameForeground, truncateMiddle: true},
	{width: 110, align: fyne.TextAlignTrailing, color: colorMuted, hidePriority: 1},
	{width: 74, align: fyne.TextAlignTrailing, color: colorMuted},
}, secondLine: &columns{minFlexWidth: 90, list: []column{{color: theme.ColorNameError}}}}

// deadLetters is the tab for runs that exhausted their attempts and events that a rule failed to
// evaluate.
type deadLetters struct {
	env      *env
	console  console.Automations
	letters  []console.DeadLetter // newest first
	loaded   bool
	letter   console.DeadLetter // the selection; number 0 means none
	reloader *reloader

	list        *rowList
	summary     *label
	message     *paragraph      // result of the last bulk operation
	outcome     *fyne.Container // holds message; hidden while it is empty
	footer      *fyne.Container // count and bulk buttons
	bulk        *bulkOperation
	pane        *runPane // detail of a failed run
	title       *label   // detail of a failed evaluation
	reason      *paragraph
	errorText   *paragraph
	event       *fyne.Container
	placeholder *fyne.Container
	detail      *fyne.Container
	listView    fyne.CanvasObject
	emptyView   fyne.CanvasObject
	slot        *fyne.Container // holds listView or emptyView
	body        *fyne.Container
}

func newDeadLetters(s *env, a console.Automations, onDone func(error)) *deadLetters {
	v := &deadLetters{env: s, console: a, summary: caption(""), message: newParagraph("", theme.ColorNameForeground), title: bold(""), reason: newParagraph("", theme.ColorNameError), errorText: newMessage(theme.ColorNameError)}
	v.reloader = &reloader{runAsync: s.runAsync, prepare: v.prepare, onDone: onDone}
	v.list = newRowList(&deadLetterColumns, twoLineRowHeight, (*deadLetterRows)(v))
	v.pane = newRunPane(s, a, func() {
		if v.pane.content.Hidden && v.letter.Run != "" { // closed by the user
			v.showDetail(console.DeadLetter{})
		}
		v.updateLayout()
	})
	v.title.truncate, v.title.truncateMiddle = true, true
	open := newButton("Open stream", func() { s.openStream(v.letter.StreamRef) })
	open.Importance = widget.LowImportance
	done := newIconButton("Acknowledge", theme.ConfirmIcon(), v.acknowledge)
	v.event = container.NewVBox(padded(vBox(10, v.title, v.reason, hBoxLeft(done, open), v.errorText,
		newParagraph("The rule skipped this event and continued. Acknowledge it to remove it from the list.", colorMuted)), gap, 12))
	v.event.Hide()
	v.placeholder = emptyState("No dead letter selected", newParagraph("Select a dead letter to see its error, then retry or skip it.", colorMuted))
	v.detail = container.NewStack(v.placeholder, v.event, v.pane.content)
	retry := newButton("Retry all", func() { v.applyToAll(console.RetryRun) })
	skip := newButton("Skip all…", v.confirmSkipAll)
	retry.Importance, skip.Importance = widget.LowImportance, widget.LowImportance
	v.bulk = newBulkOperation(s, v.updateSummary, retry, skip)
	v.summary.truncate = true
	v.footer = vBox(0, widget.NewSeparator(), padded(hBoxGrow(smallGap, 0, v.summary, v.bulk.stop, retry, skip), gap, 0))
	v.listView = newContainer(masterDetail{}, card(container.NewBorder(nil, v.footer, nil, nil, v.list.content())), card(v.detail))
	v.emptyView = container.NewVBox(card(emptyState("No dead letters",
		newParagraph("Actions that fail on every attempt appear here until you retry or skip them.", colorMuted),
	)))
	v.slot = container.NewStack(container.NewVBox(newLabel("Loading dead letters…", colorMuted)))
	v.outcome = newContainer(layout.NewCustomPaddedLayout(0, smallGap, 0, 0), v.message)
	v.outcome.Hide()
	v.body = container.NewBorder(v.outcome, nil, nil, nil, v.slot)
	return v
}

func (v *deadLetters) content() fyne.CanvasObject { return v.body }

func (v *deadLetters) reload() {
	v.reloader.reload()
	v.pane.reload()
}

func (v *deadLetters) prepare() func(context.Context) (func(), error) {
	return func(ctx context.Context) (func(), error) {
		all, err := v.console.DeadLetters(ctx, 0, maxDeadLetters)
		if err != nil {
			return nil, fmt.Errorf("cannot list dead letters: %w", err)
		}
		return func() { v.show(all) }, nil
	}
}

func (v *deadLetters) show(all []console.DeadLetter) {
	if v.loaded && slices.Equal(v.letters, all) {
		return
	}
	top := int(v.list.GetScrollOffset() / (twoLineRowHeight + 1))
	added := 0
	if top < len(v.letters) {
		added = slices.IndexFunc(append(slices.Clone(all), console.DeadLetter{}), func(l console.DeadLetter) bool { return l.Number <= v.letters[top].Number }) - top
	}
	v.letters, v.loaded = all, true
	v.updateSummary()
	if v.letter.Run == "" && !slices.Contains(all, v.letter) { // acknowledged; a resolved run stays open
		v.showDetail(console.DeadLetter{})
	}
	v.updateLayout()
	v.list.Refresh()
	v.list.preserveScroll(added)
}

// showDetail selects l. The zero value clears the selection.
func (v *deadLetters) showDetail(l console.DeadLetter) {
	v.letter = l
	v.errorText.setOrHide("")
	if l.Run == "" {
		v.pane.close()
	} else {
		v.pane.open(console.RunRef{StreamRef: l.StreamRef, ID: l.Run})
	}
	v.title.set(l.Rule)
	v.reason.set(fmt.Sprintf("Evaluation failed at event %s of %s: %s", number(l.Position), fullName(l.StreamRef), sentence(l.Error)))
	v.updateLayout()
}

// updateLayout shows the views that match the list and the selection.
func (v *deadLetters) updateLayout() {
	v.event.Hidden = v.letter.Number == 0 || v.letter.Run != ""
	v.placeholder.Hidden = !v.event.Hidden || !v.pane.content.Hidden
	v.detail.Refresh()
	content := v.listView
	if len(v.letters) == 0 && v.letter.Number == 0 {
		content = v.emptyView
	}
	if v.loaded {
		swap(v.slot, content)
	}
}

// acknowledge dismisses the selected evaluation failure.
func (v *deadLetters) acknowledge() {
	l := v.letter
	v.env.runAsync(func(ctx context.Context) (func(), error) {
		return v.env.reload, v.console.Acknowledge(ctx, l.StreamRef, l.Number)
	}, func(err error) {
		v.errorText.setOrHide(sentence(err.Error()))
		v.detail.Refresh()
	})
}

// updateSummary shows the count, and the progress or result of a bulk operation.
func (v *deadLetters) updateSummary() {
	text := plural(len(v.letters), "dead letter", "dead letters")
	if len(v.letters) >= maxDeadLetters {
		text = "newest " + text
	}
	if v.bulk.busy {
		text = "Working…"
		if done := v.bulk.done.Load(); done > 0 {
			text += " " + number(uint64(done)) + " so far"
		}
	}
	v.summary.set(text)
	v.footer.Refresh()
	v.message.set(v.bulk.result)
	if empty := v.bulk.result == ""; v.outcome.Hidden != empty {
		v.outcome.Hidden = empty
		v.body.Refresh()
	}
}

func (v *deadLetters) confirmSkipAll() {
	confirm(windowOf(v.body), "Skip all dead letters?",
		"Failed runs will not be retried, and failed evaluations will be acknowledged.", "Skip all", func(yes bool) {
			if yes {
				v.applyToAll(console.SkipRun)
			}
		})
}

func (v *deadLetters) refreshTimes() {
	v.updateSummary()
	v.list.Refresh()
	v.pane.refreshTimes()
}

// deadLetterRows implements widgets.RowModel.
type deadLetterRows deadLetters

func (r *deadLetterRows) count() int { return len(r.letters) }

func (r *deadLetterRows) row(i int) rowState {
	l := r.letters[i]
	return rowState{cells: []string{l.Rule, streamsShort([]string{l.Name}), ago(l.At, r.env.now()), sentence(l.Error)}}
}

func (r *deadLetterRows) selectedRow() int {
	if r.letter.Number == 0 {
		return -1
	}
	return slices.IndexFunc(r.letters, func(l console.DeadLetter) bool { return l.Number == r.letter.Number })
}

func (r *deadLetterRows) selectRow(i int) { (*deadLetters)(r).showDetail(r.letters[i]) }
