package ui

import (
	"context"
	"fmt"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/dialog"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

const (
	// inlineEpochs is the number of epochs shown in the detail pane.
	inlineEpochs = 2

	// maxEpochs limits the dialog. An epoch marks a format change, so real streams have far
	// fewer.
	maxEpochs = 1000

	// epochDialogPadding is the height of the dialog without its rows.
	epochDialogPadding = 160
)

// epochs shows the position at which each epoch of a stream starts.
type epochs struct {
	env     *env
	stream  console.Stream // zero for none
	line    *label
	all     *widget.Button
	dialog  *dialog.CustomDialog // nil until first opened
	content *fyne.Container
}

func newEpochs(s *env) *epochs {
	e := &epochs{env: s, line: newLabel("", theme.ColorNameForeground)}
	e.line.truncate = true
	e.all = newButton("Show all", e.showAll)
	e.all.Importance = widget.LowImportance
	e.all.Hide()
	e.content = infoRow("Epochs", 0, e.line, e.all)
	return e
}

// show loads the epochs of s if they may have changed.
func (e *epochs) show(s console.Stream) {
	if e.stream.StreamRef == s.StreamRef && e.stream.Identity == s.Identity && e.stream.Epoch == s.Epoch {
		return
	}
	e.stream = s
	e.line.set("…")
	e.all.Hide()
	e.read(inlineEpochs+1, func(starts []console.EpochStart) {
		e.line.set(epochsLine(starts))
		if len(starts) > inlineEpochs {
			e.all.Show()
		}
		e.content.Refresh()
	}, func(err error) { e.line.set("unknown: " + err.Error()) })
}

// read loads epochs and drops the result if another stream was selected meanwhile.
func (e *epochs) read(limit int, show func([]console.EpochStart), onError func(error)) {
	s := e.stream
	current := func() bool { return e.stream.StreamRef == s.StreamRef && e.stream.Identity == s.Identity }
	e.env.runAsync(func(ctx context.Context) (func(), error) {
		starts, err := e.env.console.Epochs(ctx, s.StreamRef, limit)
		if err != nil {
			return nil, err
		}
		return func() {
			if current() {
				show(starts)
			}
		}, nil
	}, func(err error) {
		if current() {
			onError(err)
		}
	})
}

// epochsLine formats the newest epochs.
func epochsLine(starts []console.EpochStart) string {
	var parts []string
	for _, s := range starts[:min(len(starts), inlineEpochs)] {
		parts = append(parts, fmt.Sprintf("%s from %s", number(s.Epoch), number(s.Position)))
	}
	return strings.Join(parts, " · ")
}

var epochColumns = columns{minFlexWidth: 100, list: []column{
	{title: "Epoch", width: 90, align: fyne.TextAlignTrailing, color: theme.ColorNameForeground},
	{title: "First position", width: 160, align: fyne.TextAlignTrailing, color: theme.ColorNameForeground},
	{title: "Entries", align: fyne.TextAlignTrailing, color: theme.ColorNameForeground},
}}

func (e *epochs) showAll() {
	e.read(maxEpochs, func(starts []console.EpochStart) {
		o := e.content
		rows := &epochRows{starts: starts, head: e.stream.Head, index: -1}
		list := newRowList(&epochColumns, denseRowHeight, rows)
		var note fyne.CanvasObject
		if len(starts) == maxEpochs {
			note = smallPrint(fmt.Sprintf("Showing the newest %s.", number(maxEpochs)))
		}
		e.dialog = dialog.NewCustom("Epochs of "+shortenMiddle(e.stream.Name, maxTitleLen), "Close",
			container.NewBorder(nil, note, nil, nil, list.withHeader(newHeader(&epochColumns))), windowOf(o))
		size := dialogSize(o)
		e.dialog.Resize(fyne.NewSize(min(size.Width, 460), min(size.Height, epochDialogPadding+float32(len(starts))*(denseRowHeight+1))))
		e.dialog.Show()
	}, func(err error) { e.line.set("unknown: " + err.Error()) })
}

// epochRows implements widgets.RowModel, newest epoch first.
type epochRows struct {
	starts []console.EpochStart
	head   uint64
	index  int
}

func (r *epochRows) count() int       { return len(r.starts) }
func (r *epochRows) selectedRow() int { return r.index }
func (r *epochRows) selectRow(i int)  { r.index = i }

func (r *epochRows) row(i int) rowState {
	s, end := r.starts[i], r.head
	if i > 0 {
		end = r.starts[i-1].Position - 1
	}
	return rowState{cells: []string{number(s.Epoch), number(s.Position), number(end + 1 - s.Position)}}
}
