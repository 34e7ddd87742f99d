package widgets

import (
	"image/color"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"
)

// Segment is a piece of a line with its own colors.
type Segment struct {
	Text  string
	Color fyne.ThemeColorName
	Fill  fyne.ThemeColorName // of the background; empty for none

	// StartsField marks the first segment of a field. A line that has fields omits text to bring
	// a filled segment into view.
	StartsField bool
}

// Highlight returns segments with a background behind the bytes from start to end of their
// joined text.
func Highlight(segments []Segment, start, end int, fill fyne.ThemeColorName) []Segment {
	var out []Segment
	for _, s := range segments {
		from := min(max(start, 0), len(s.Text))
		to := min(max(end, from), len(s.Text))
		for _, part := range []Segment{
			{Text: s.Text[:from], Color: s.Color, Fill: s.Fill},
			{Text: s.Text[from:to], Color: theme.ColorNameForeground, Fill: fill},
			{Text: s.Text[to:], Color: s.Color, Fill: s.Fill},
		} {
			if part.Text != "" {
				out = append(out, part)
			}
		}

		start -= len(s.Text)
		end -= len(s.Text)
	}
	return out
}

// segmentLine draws segments. It keeps its canvas objects, because a list reuses its rows.
type segmentLine struct {
	texts []*canvas.Text
	fills []*canvas.Rectangle
}

// layout draws the segments that fit in the place and font of cell, and appends their canvas
// objects to objects.
func (l *segmentLine) layout(objects []fyne.CanvasObject, segments []Segment, cell *canvas.Text) []fyne.CanvasObject {
	at := cell.Position()
	right := at.X + cell.Size().Width
	measure := func(text string) float32 { return fyne.MeasureText(text, cell.TextSize, cell.TextStyle).Width }
	for i, s := range revealMatch(segments, cell.Size().Width, measure) {
		if i == len(l.texts) {
			l.texts = append(l.texts, canvas.NewText("", color.Transparent))
			l.fills = append(l.fills, canvas.NewRectangle(color.Transparent))
		}

		text := l.texts[i]
		text.Text = ellipsis(s.Text, false, right-at.X, cell.TextSize, cell.TextStyle)
		if text.Text != s.Text && strings.Trim(s.Text, "-.0123456789") == "" { // 1950 must not read as 1
			text.Text = "…"
		}
		text.TextSize = cell.TextSize
		text.TextStyle = cell.TextStyle
		text.Color = theme.Color(s.Color)
		text.Move(at)
		text.Resize(text.MinSize())

		if s.Fill != "" {
			fill := l.fills[i]
			fill.FillColor = theme.Color(s.Fill)
			fill.Move(at)
			fill.Resize(text.Size())
			objects = append(objects, fill)
		}
		objects = append(objects, text)

		if text.Text != s.Text {
			break
		}
		at.X += text.Size().Width
	}
	return objects
}
