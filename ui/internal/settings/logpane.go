package settings

import (
	"log/slog"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// logPane lists the log, newest line first, and shows the selected line in full.
type logPane struct {
	lines    []admin.LogLine // newest first
	selected uint64          // line number; 0 for none
	list     *widgets.RowList
	summary  *widgets.Label
	fullText *widget.Label
	detail   *fyne.Container
	split    *container.Split
	content  fyne.CanvasObject
}

// logRowBytes limits the text of a row to a length that still fills any window.
const logRowBytes = 512

var logColumns = &widgets.Columns{MinFlexWidth: 200, List: []widgets.Column{
	{Title: "Time", Width: 66, Color: style.ColorMuted},
	{Title: "Level", Width: 62, Color: theme.ColorNameForeground, Style: fyne.TextStyle{Bold: true}},
	{Title: "Message", Color: theme.ColorNameForeground},
}}

func newLogPane() *logPane {
	v := &logPane{summary: widgets.NewLabel("", style.ColorMuted), fullText: widget.NewLabel("")}
	v.fullText.Wrapping = fyne.TextWrapWord
	v.fullText.Selectable = true
	v.fullText.TextStyle.Monospace = true
	v.list = widgets.NewRowList(logColumns, style.RowHeight, v)
	copyBtn := widgets.NewCopyButton("Copy all", v.text)
	v.detail = widgets.Padded(container.NewVScroll(v.fullText), style.SmallGap, 0)
	v.detail.Hide()
	v.split = container.NewVSplit(v.list.WithHeader(widgets.NewHeader(logColumns)), v.detail)
	v.split.Offset = 0.6
	v.content = widgets.HeaderBody(
		widgets.HBoxGrow(12, 0, v.summary, copyBtn.Button),
		widgets.NewContainer(widgets.TopMargin(12), widgets.Card(v.split)),
	)
	return v
}

// show displays lines, which are sorted oldest first.
func (v *logPane) show(lines []admin.LogLine) {
	if len(lines) == 0 || len(v.lines) > 0 && lines[len(lines)-1].Number == v.lines[0].Number {
		return
	}
	added := int(lines[len(lines)-1].Number)
	if len(v.lines) > 0 {
		added -= int(v.lines[0].Number)
	}
	v.lines = v.lines[:0]
	for i := range lines {
		v.lines = append(v.lines, lines[len(lines)-1-i])
	}
	v.summary.Set("Last " + format.Plural(len(v.lines), "line", "lines") + ", newest first")
	v.list.Refresh()
	v.list.PreserveScroll(added)
}

func (v *logPane) Count() int { return len(v.lines) }

func (v *logPane) Row(i int) widgets.RowState {
	line := v.lines[i]
	name, color := levelLabel(line.Level)
	return widgets.RowState{
		Cells:  []string{line.Time.Local().Format("15:04:05"), name, line.Text[:min(len(line.Text), logRowBytes)]},
		Colors: []fyne.ThemeColorName{"", color, ""},
	}
}

func (v *logPane) SelectedRow() int {
	if v.selected == 0 || len(v.lines) == 0 {
		return -1
	}
	i := int(v.lines[0].Number) - int(v.selected)
	if i >= len(v.lines) {
		return -1
	}
	return i
}

func (v *logPane) SelectRow(i int) {
	line := v.lines[i]
	v.selected = line.Number
	v.fullText.SetText(logText(line))
	if v.detail.Hidden {
		v.detail.Show()
		v.split.Refresh()
	}
}

// text returns the log for the clipboard, oldest line first.
func (v *logPane) text() string {
	var b strings.Builder
	for i := range v.lines {
		b.WriteString(logText(v.lines[len(v.lines)-1-i]) + "\n")
	}
	return b.String()
}

func logText(line admin.LogLine) string {
	name, _ := levelLabel(line.Level)
	return line.Time.Local().Format("2006-01-02 15:04:05.000") + " " + name + " " + line.Text
}

func levelLabel(level slog.Level) (string, fyne.ThemeColorName) {
	switch {
	case level >= slog.LevelError:
		return "error", theme.ColorNameError
	case level >= slog.LevelWarn:
		return "warning", theme.ColorNameWarning
	case level >= slog.LevelInfo:
		return "info", theme.ColorNameForeground
	default:
		return "debug", style.ColorMuted
	}
}
