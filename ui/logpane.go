package ui

import (
	"log/slog"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// logPane lists the log, newest line first, and shows the selected line in full.
type logPane struct {
	env      *env
	lines    []console.LogLine // newest first
	selected uint64            // line number; 0 for none
	list     *rowList
	summary  *label
	fullText *widget.Label
	detail   *fyne.Container
	back     *widget.Button
	split    *container.Split
	content  fyne.CanvasObject
}

// logRowBytes limits the text of a row to a length that still fills any window.
const logRowBytes = 512

var logColumns = &columns{minFlexWidth: 200, list: []column{
	{title: "Time", width: 66, color: colorMuted},
	{title: "Level", width: 62, color: theme.ColorNameForeground, style: fyne.TextStyle{Bold: true}},
	{title: "Message", color: theme.ColorNameForeground},
}}

func newLogPane(s *env, back func()) *logPane {
	v := &logPane{env: s, summary: newLabel("", colorMuted), fullText: widget.NewLabel("")}
	v.fullText.Wrapping = fyne.TextWrapWord
	v.fullText.Selectable = true
	v.fullText.TextStyle.Monospace = true
	v.list = newRowList(logColumns, rowHeight, v)
	v.back = newIconButton("Settings", theme.NavigateBackIcon(), back)
	copyBtn := newCopyButton("Copy all", v.text)
	v.detail = padded(container.NewVScroll(v.fullText), smallGap, 0)
	v.detail.Hide()
	v.split = container.NewVSplit(v.list.withHeader(newHeader(logColumns)), v.detail)
	v.split.Offset = 0.6
	v.content = headerBody(
		hBoxGrow(12, 1, v.back, v.summary, copyBtn.Button),
		newContainer(topMargin(12), card(v.split)),
	)
	return v
}

func (v *logPane) focus() {
	if c := fyne.CurrentApp().Driver().CanvasForObject(v.list); c != nil {
		c.Focus(v.back)
	}
}

// show displays lines, which are sorted oldest first.
func (v *logPane) show(lines []console.LogLine) {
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
	v.summary.set("Last " + plural(len(v.lines), "line", "lines") + ", newest first")
	v.list.Refresh()
	v.list.preserveScroll(added)
}

func (v *logPane) count() int { return len(v.lines) }

func (v *logPane) row(i int) rowState {
	line := v.lines[i]
	name, color := levelLabel(line.Level)
	return rowState{
		cells:  []string{line.Time.Local().Format("15:04:05"), name, line.Text[:min(len(line.Text), logRowBytes)]},
		colors: []fyne.ThemeColorName{"", color, ""},
	}
}

func (v *logPane) selectedRow() int {
	if v.selected == 0 || len(v.lines) == 0 {
		return -1
	}
	i := int(v.lines[0].Number) - int(v.selected)
	if i >= len(v.lines) {
		return -1
	}
	return i
}

func (v *logPane) selectRow(i int) {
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

func logText(line console.LogLine) string {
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
		return "debug", colorMuted
	}
}
