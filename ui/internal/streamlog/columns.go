package streamlog

import (
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Indexes of the columns. Rows keep their widgets, so the log and the groups have the same columns.
const (
	valueColumn  = iota // of a group
	numberColumn        // a position, or the number of a group's matches
	timeColumn
	typeColumn  // an event's type, or an entry's epoch
	fieldColumn // the first of the charted and the chosen fields

	contentColumn = fieldColumn + 1 + maxChosenColumns
	writerColumn  = contentColumn + 1
	columnCount   = writerColumn + 1
)

const (
	// minNameWidth fits a usual type or writer, because older rows can have longer names than the sample.
	minNameWidth = 64

	// shortNameWidth fits the two words that tell a device from others.
	shortNameWidth = 116

	// maxNameWidth keeps one long name from taking the content's room in a wide window.
	maxNameWidth = 220

	// minContentWidth fits two short fields. Beside the columns of fields, half of it is enough.
	minContentWidth = 150

	// minFieldWidth fits a few letters of a title.
	minFieldWidth = 44
)

// widestTime has the widest day and month.
var widestTime = time.Date(2000, time.May, 28, 0, 0, 0, 0, time.UTC)

// fitColumns sizes the columns for a log of the given width.
func (v *View) fitColumns(width float32) {
	columns := slices.Repeat([]widgets.Column{{Width: 1, Color: theme.ColorNameForeground, Hidden: true}}, columnCount)
	v.crowdedOut = 0
	if v.listing != nil {
		v.timeLayout = v.listing.timeRange().layout(v.env.Now())
		v.crowdedOut = v.wantedColumns(columns, width).fit()
	}

	if !slices.Equal(columns, v.columns.List) {
		v.columns.List = columns
		v.header.SetOrder(v.header.Order)
	}
}

// wantedColumns shows each column of the view at its full width.
func (v *View) wantedColumns(columns []widgets.Column, width float32) columnFitter {
	menu := v.columnMenu
	groups := v.listing.groups
	show := func(i int, title string, width float32) *widgets.Column {
		c := &columns[i]
		c.Title = title
		c.Width = min(max(width, titleWidth(title, groups != nil && groups.order.Column == i)), maxNameWidth)
		c.Hidden = false
		return c
	}

	f := columnFitter{columns: columns, width: width, name: &columns[typeColumn], grouped: groups != nil}
	numberWidth := labelWidth(format.Number(v.stream.Head))
	timeWidth := labelWidth(widestTime.Format(v.timeLayout))
	if groups != nil {
		f.name = show(valueColumn, fieldTitle(groups.field, menu.fields), groups.valueWidth)
		show(numberColumn, "Matches", numberWidth)
		show(timeColumn, "Newest", timeWidth)
	} else {
		show(numberColumn, "Position", numberWidth).Hidden = !menu.shows(positionKey)
		show(timeColumn, "Time", timeWidth)
		show(writerColumn, "Writer", max(minNameWidth, v.sample.writers.width)).Hidden = !v.sample.writers.varies
		columns[numberColumn].Color = style.ColorMuted
	}
	columns[numberColumn].Align = fyne.TextAlignTrailing
	columns[timeColumn].Color = style.ColorMuted
	columns[writerColumn].Color = style.ColorMuted

	switch {
	case groups != nil:
	case v.kind == Events && menu.shows(typeKey):
		show(typeColumn, "Type", max(minNameWidth, v.sample.types.width))
	case v.kind != Events && v.sample.epochs.varies:
		show(typeColumn, "Epoch", v.sample.epochs.width).Color = style.ColorMuted
	}

	known := slices.Concat(menu.fields, v.listing.fields)
	for i, field := range v.listing.fields {
		sample := v.sample.fields[field]
		c := show(fieldColumn+i, fieldTitle(field, known), sample.width)
		c.TruncateMiddle = true
		if sample.hasNumber {
			c.Align = fyne.TextAlignTrailing
		}
		f.fields = append(f.fields, fittedField{Column: c, minWidth: min(max(sample.width, minFieldWidth), shortNameWidth)})
	}

	if menu.shows(contentKey) {
		show(contentColumn, "Content", 0).Width = 0
	}
	return f
}

// titleWidth measures the title of a column, with the arrow of the sort column.
func titleWidth(title string, sorted bool) float32 {
	if sorted {
		title += " ↓"
	}
	return fyne.MeasureText(title, theme.Size(theme.SizeNameCaptionText), fyne.TextStyle{}).Width + 1
}
