package streamlog

import (
	"context"
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/browse"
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
	typeColumn  // an event's type, or an entry's epoch
	fieldColumn // the first of the charted and the chosen fields

	statsColumn   = fieldColumn + 1 + maxChosenColumns // the first of a group's numbers, or how long a value lasted
	contentColumn = statsColumn + numberColumns
	writerColumn  = contentColumn + 1
	columnCount   = writerColumn + 1

	numberColumns = len(browse.StatsTitles)
)

const (
	// minNameWidth fits a usual type or writer, because older rows can have longer names than the sample.
	minNameWidth = 64

	// shortNameWidth fits the two words that tell a device from others.
	shortNameWidth = 116

	// maxNameWidth limits a column until all other columns have their room.
	maxNameWidth = 220

	// minContentWidth fits two short fields. Beside the columns of fields, half of it is enough.
	minContentWidth = 150

	// minFieldWidth fits a few letters of a title.
	minFieldWidth = 44

	// longestLasted is as wide as a duration of up to a year, and longestCut adds the edge of a period.
	longestLasted = "8760h00m so far"
	longestCut    = "at least 168h00m so far"

	// usualLasted is the least that the column shows of a duration.
	usualLasted = "at least 23h59m"
)

// widestTime has the widest day and month.
var widestTime = time.Date(2000, time.May, 28, 0, 0, 0, 0, time.UTC)

// columnSizer decides the titles and widths of the columns, from a sample of the rows.
type columnSizer struct {
	widgets.Columns
	header *widgets.SortHeader

	env    *shell.Env
	state  *state
	known  *fieldList // the fields that a title must tell apart
	events bool       // the stream holds events

	sample     rowSample
	sampleJob  *shell.Job
	labels     labelCache // of the types, or of the groups
	timeLayout string
	crowdedOut int // the number of fields that have no room
}

func newColumnSizer(env *shell.Env, state *state, known *fieldList, onSort func(widgets.SortOrder)) *columnSizer {
	s := &columnSizer{env: env, state: state, known: known}
	s.List = make([]widgets.Column, columnCount)
	s.header = widgets.NewSortHeader(&s.Columns, onSort)
	s.fit(nil, 0)
	return s
}

// reset drops the sample and the titles for another stream.
func (s *columnSizer) reset(stream admin.Stream) {
	s.events = stream.Kind == admin.KindEvents
	s.sample = rowSample{fields: map[string]fieldSample{}}
	s.sampleJob.Cancel()
	s.labels = labelCache{}
	s.fit(nil, 0)
}

// measure adds rows of l to the sample. Rows that scrolling loads widen a column only for a value,
// and not for a name.
func (s *columnSizer) measure(l *listing, rows []row, scrolled bool) {
	s.sample.addValues(l.fields, rows)
	atStart := !scrolled || s.sample.types.width == 0
	if atStart && l.groups == nil {
		s.sample.addNames(s.env, rows)
	}
}

// sampleTypes reads the newest types if a kept filter hides them. A type alone does not show which
// of its words name the device.
func (s *columnSizer) sampleTypes(l *listing) {
	if !s.events || !isFiltered(l.query) {
		return
	}

	s.sampleJob = s.env.StartJob(func(ctx context.Context) (func(), error) {
		rows, err := readRows(ctx, l.reader, browse.Query{Backward: true, Preview: true, Limit: pageRows}, nil, "", 0)
		return func() {
			s.sample.addValues(nil, rows)
			l.onChange()
		}, err
	}, func(error) {}) // loading the rows reports the error
}

// label shortens a name of a set to the width of a column.
func (s *columnSizer) label(column int, names *format.NameSet, name string) string {
	return s.labels.fit(names, name, s.List[column].Width)
}

// fit sizes the columns of l, which may be nil, for a log of the given width.
func (s *columnSizer) fit(l *listing, width float32) {
	columns := slices.Repeat([]widgets.Column{{Width: 1, Color: theme.ColorNameForeground, Hidden: true}}, columnCount)
	s.crowdedOut = 0
	if l != nil {
		s.timeLayout = l.timeRange().layout(s.env.Now())
		s.crowdedOut = s.wantedColumns(l, columns, width).fit()
	}

	if !slices.Equal(columns, s.List) {
		s.List = columns
		s.header.SetOrder(s.header.Order)
	}
}

// wantedColumns shows each column of the view at its full width.
func (s *columnSizer) wantedColumns(l *listing, columns []widgets.Column, width float32) columnFitter {
	groups := l.groups
	show := func(i int, title string, width float32) *widgets.Column {
		c := &columns[i]
		c.Title = title
		c.Width = max(width, titleWidth(title, groups != nil && groups.order.Column == i))
		c.Hidden = false
		return c
	}

	f := columnFitter{columns: columns, width: width, name: &columns[typeColumn], grouped: groups != nil}
	numberWidth := labelWidth(format.Number(l.head))
	timeWidth := labelWidth(widestTime.Format(s.timeLayout))
	switch {
	case groups != nil && groups.per != "":
		show(valueColumn, wording.Capitalize(string(groups.per)), labelWidth(groups.shown.longestValue))
		show(numberColumn, "Matches", numberWidth).Hidden = s.state.Chart != ""
		newest := show(fieldColumn, "Newest", labelWidth(groups.shown.longestNewest+"."))
		newest.Align = fyne.TextAlignTrailing
		newest.Hidden = s.state.Chart == ""
	case groups != nil:
		f.name = show(valueColumn, fieldTitle(groups.field, *s.known), groups.valueWidth)
		show(numberColumn, "Matches", numberWidth)
		show(timeColumn, "Newest", timeWidth)
	default:
		show(numberColumn, "Position", numberWidth).Hidden = !s.state.shows(positionKey)
		show(timeColumn, "Time", timeWidth)
		show(writerColumn, "Writer", max(minNameWidth, s.sample.writers.width)).Hidden = !s.sample.writers.varies
		columns[numberColumn].Color = style.ColorMuted
	}
	columns[numberColumn].Align = fyne.TextAlignTrailing
	columns[timeColumn].Color = style.ColorMuted
	columns[writerColumn].Color = style.ColorMuted

	switch {
	case groups != nil:
	case s.events && s.state.shows(typeKey):
		show(typeColumn, "Type", max(minNameWidth, s.sample.types.width))
	case !s.events && s.sample.epochs.varies:
		show(typeColumn, "Epoch", s.sample.epochs.width).Color = style.ColorMuted
	}

	known := slices.Concat(*s.known, l.fields)
	for i, field := range l.fields {
		sample := s.sample.fields[field]
		c := show(fieldColumn+i, fieldTitle(field, known), sample.width)
		c.TruncateMiddle = !sample.hasSentence
		if sample.hasNumber && !sample.hasSentence {
			c.Align = fyne.TextAlignTrailing
		}
		f.fields = append(f.fields, fittedField{Column: c, minWidth: min(max(sample.width, minFieldWidth), shortNameWidth)})
	}

	if l.selection.Changes != "" {
		longest := longestLasted
		if !l.selection.Since.IsZero() || !l.selection.Until.IsZero() {
			longest = longestCut
		}
		c := show(statsColumn, "Lasted", labelWidth(longest))
		c.Align = fyne.TextAlignTrailing
		f.fields = slices.Insert(f.fields, min(1, len(f.fields)), fittedField{Column: c, minWidth: labelWidth(usualLasted)})
	}
	if groups != nil && s.state.showsNumbers() {
		for i, title := range browse.StatsTitles {
			if i == 0 && len(l.fields) > 0 && l.fields[len(l.fields)-1] != s.state.Chart { // they follow another field
				title += " of " + fieldTitle(s.state.Chart, known)
			}
			text := groups.shown.longestNumbers[i] + "." // an equally long number can have a digit instead of a point
			show(statsColumn+i, title, labelWidth(text)).Align = fyne.TextAlignTrailing
		}
		f.onlyStates = !groups.shown.hasNumber
		columns[statsColumn+browse.StatsSkipped].Hidden = !groups.shown.skips
	}

	if s.state.shows(contentKey) && s.state.Per == "" {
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
