package streamlog

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Indexes of the columns. Rows keep their widgets, so the log and the groups have the same columns.
const (
	valueColumn  = iota // of a group
	numberColumn        // a position, or the number of a group's matches
	timeColumn
	typeColumn // an event's type, or an entry's epoch
	contentColumn
	writerColumn
	columnCount
)

const (
	// minNameWidth fits a usual type or writer, because older rows can have longer names than the sample.
	minNameWidth = 80

	// maxNameWidth keeps one long name from taking the content's room in a wide window.
	maxNameWidth = 220

	// minContentWidth fits two short fields. In groups, the time gives way to it.
	minContentWidth = 150

	minPositionWidth = 46
	minCountWidth    = 50
	minValueWidth    = 56
	minEpochWidth    = 36
)

// columnSample describes some values of a column.
type columnSample struct {
	latest string
	width  float32 // of the widest value; 0 if the sample is empty
	varies bool
}

func (s *columnSample) add(value string) {
	if s.width > 0 && value == s.latest {
		return
	}

	s.varies = s.width > 0
	s.latest = value
	s.width = max(s.width, labelWidth(value))
}

// rowSample describes the rows for which the columns are sized.
type rowSample struct{ types, epochs, writers columnSample }

func (s *rowSample) add(env *shell.Env, rows []row) {
	for _, r := range rows {
		s.types.add(render.Line(r.Type, format.MaxLineLen))
		s.epochs.add(format.Number(r.Epoch))
		s.writers.add(writerName(env, r.Record))
	}
}

// labelWidth measures text in the normal font, and adds a pixel for rounding.
func labelWidth(text string) float32 {
	return fyne.MeasureText(text, theme.TextSize(), fyne.TextStyle{}).Width + 1
}

// fitColumns sizes the columns for a log of the given width.
func (v *View) fitColumns(width float32) {
	columns := v.logColumns(width)
	if v.listing != nil && v.listing.groups != nil {
		v.listing.groups.adaptColumns(columns, width)
	}
	if slices.Equal(columns, v.columns.List) {
		return
	}

	v.columns.List = columns
	if v.header != nil {
		for i, column := range columns {
			v.header.State.Cells[i] = column.Title
		}
		v.header.Refresh()
	}
}

// adaptColumns changes the log's columns to show groups.
func (t *groupTable) adaptColumns(columns []widgets.Column, width float32) {
	value := &columns[valueColumn]
	value.Title = fieldLabel(t.field)
	value.Width = min(max(minValueWidth, t.valueWidth), maxNameWidth, width/4)
	value.Hidden = false

	columns[numberColumn].Title = "Matches"
	columns[numberColumn].Width = max(minCountWidth, columns[numberColumn].Width)
	columns[timeColumn].Title = "Newest"
	columns[typeColumn].Hidden = true
	columns[writerColumn].Hidden = true

	used := value.Width + columns[numberColumn].Width + columns[timeColumn].Width + 5*style.Gap
	columns[timeColumn].Hidden = width-used < minContentWidth
}

// logColumns returns the columns of the log. Type, writer and epoch share the room that remains
// once the content has half of the width.
func (v *View) logColumns(width float32) []widgets.Column {
	positionWidth := max(minPositionWidth, labelWidth(format.Number(v.stream.Head)))
	timeWidth := labelWidth("28 May 00:00:00")
	if v.stream.CreatedAt.Local().Year() != v.env.Now().Year() {
		timeWidth += labelWidth(" 2000")
	}

	room := width/2 - positionWidth - timeWidth - 4*style.Gap
	optional := func(title string, wanted bool, minWidth, fullWidth float32) widgets.Column {
		column := widgets.Column{Title: title, Width: minWidth, Color: style.ColorMuted}
		column.Hidden = !wanted || room-style.Gap < minWidth
		if !column.Hidden {
			column.Width = min(max(minWidth, fullWidth), maxNameWidth, room-style.Gap)
			room -= column.Width + style.Gap
		}
		return column
	}

	s := v.sample
	typeOrEpoch := optional("Type", v.kind == Events, minNameWidth, s.types.width)
	writer := optional("Writer", s.writers.varies, minNameWidth, s.writers.width)
	if v.kind != Events {
		typeOrEpoch = optional("Epoch", s.epochs.varies, minEpochWidth, s.epochs.width)
	}

	return []widgets.Column{
		valueColumn:   {Width: minValueWidth, Color: theme.ColorNameForeground, Hidden: true},
		numberColumn:  {Title: "Position", Width: positionWidth, Align: fyne.TextAlignTrailing, Color: style.ColorMuted},
		timeColumn:    {Title: "Time", Width: timeWidth, Color: style.ColorMuted},
		typeColumn:    typeOrEpoch,
		contentColumn: {Title: "Content", Color: theme.ColorNameForeground},
		writerColumn:  writer,
	}
}
