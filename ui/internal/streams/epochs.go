package streams

import (
	"context"
	"fmt"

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

const (
	// maxEpochs limits the dialog. An epoch marks a format change, so real streams have far
	// fewer.
	maxEpochs = 1000

	// epochDialogPadding is the height of the dialog without its rows.
	epochDialogPadding = 160
)

// epochs shows a stream's current epoch, and lists all epochs in a dialog.
type epochs struct {
	env     *shell.Env
	stream  admin.Stream // zero for none
	line    *widgets.Label
	all     *widgets.Button
	content *fyne.Container
}

func newEpochs(env *shell.Env) *epochs {
	e := &epochs{env: env, line: widgets.NewLabel("", theme.ColorNameForeground)}
	e.line.Truncate = true
	e.all = widgets.NewButton("Show all", e.showAll)
	e.all.Importance = widget.LowImportance
	e.all.Hide()
	e.content = widgets.InfoRow("Epoch", 0, e.line, e.all)
	return e
}

// show loads the epochs of s if they may have changed.
func (e *epochs) show(s admin.Stream) {
	if e.stream.StreamRef == s.StreamRef && e.stream.Identity == s.Identity && e.stream.Epoch == s.Epoch {
		return
	}
	e.stream = s
	e.line.Set("…")
	e.all.Hide()
	e.read(2, func(starts []admin.EpochStart) {
		e.line.Set(epochLine(starts))
		if len(starts) > 1 {
			e.all.Show()
		}
		e.content.Refresh()
	}, func(err error) { e.line.Set("unknown: " + format.ErrorClause(err)) })
}

// read loads epochs and drops the result if another stream was selected meanwhile.
func (e *epochs) read(limit int, show func([]admin.EpochStart), onError func(error)) {
	s := e.stream
	current := func() bool { return e.stream.StreamRef == s.StreamRef && e.stream.Identity == s.Identity }
	e.env.RunAsync(func(ctx context.Context) (func(), error) {
		starts, err := e.env.Owner.Epochs(ctx, s.StreamRef, limit)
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

// epochLine describes the first of starts, which is the current epoch.
func epochLine(starts []admin.EpochStart) string {
	switch len(starts) {
	case 0:
		return ""
	case 1:
		return format.Number(starts[0].Epoch) + " for all entries"
	default:
		return format.Number(starts[0].Epoch) + " since position " + format.Number(starts[0].Position)
	}
}

var epochColumns = widgets.Columns{MinFlexWidth: 100, List: []widgets.Column{
	{Title: "Epoch", Width: 90, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "First position", Width: 160, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "Entries", Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
}}

func (e *epochs) showAll() {
	e.read(maxEpochs, func(starts []admin.EpochStart) {
		o := e.content
		rows := &epochRows{starts: starts, head: e.stream.Head, index: -1}
		list := widgets.NewRowList(&epochColumns, style.DenseRowHeight, rows)
		var note fyne.CanvasObject
		if len(starts) == maxEpochs {
			note = widgets.SmallPrint(fmt.Sprintf("Showing the newest %s.", format.Number(maxEpochs)))
		}
		size := fyne.NewSize(460, epochDialogPadding+float32(len(starts))*(style.DenseRowHeight+1))
		title := "All epochs of " + format.ShortenMiddle(format.StreamName(e.stream.StreamRef), format.MaxTitleLen)
		table := container.NewBorder(nil, note, nil, nil, list.WithHeader(widgets.NewHeader(&epochColumns)))
		widgets.ShowDialog(widgets.WindowOf(o), title, size.Min(widgets.DialogSize(o)), table, widgets.CloseButton())
	}, func(err error) { e.line.Set("unknown: " + format.ErrorClause(err)) })
}

// epochRows implements widgets.RowModel, newest epoch first.
type epochRows struct {
	starts []admin.EpochStart
	head   uint64
	index  int
}

func (r *epochRows) Count() int       { return len(r.starts) }
func (r *epochRows) SelectedRow() int { return r.index }
func (r *epochRows) SelectRow(i int)  { r.index = i }

func (r *epochRows) Row(i int) widgets.RowState {
	s, end := r.starts[i], r.head
	if i > 0 {
		end = r.starts[i-1].Position - 1
	}
	return widgets.RowState{Cells: []string{format.Number(s.Epoch), format.Number(s.Position), format.Number(end + 1 - s.Position)}}
}
