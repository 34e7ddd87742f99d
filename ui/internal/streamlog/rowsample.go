package streamlog

import (
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/browse"
	"hearth/relay/store"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

const (
	// maxTypeNames limits the types that the labels in the column of types tell apart.
	maxTypeNames = 10_000

	// yearAfter is the age from which a row's time includes the year.
	yearAfter = 180 * format.Day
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

// fieldSample describes the loaded cells of a field.
type fieldSample struct {
	width       float32
	length      int // of the longest measured cell, in bytes
	hasNumber   bool
	hasSentence bool
}

// add measures a cell. Measuring each message of a journal would stall the window, so a wide column
// measures only a longer cell, and allows for a shorter cell with wider letters.
func (s *fieldSample) add(c browse.Cell) {
	s.hasNumber = s.hasNumber || c.IsNumber
	s.hasSentence = s.hasSentence || strings.Count(c.Text, " ") >= 3
	if c.Text == "" || s.width > maxNameWidth && len(c.Text) <= s.length {
		return
	}

	width := labelWidth(strings.Map(zeroDigit, c.Text))
	if width > maxNameWidth {
		width *= 1.2
	}
	s.width = max(s.width, width)
	s.length = max(s.length, len(c.Text))
}

// zeroDigit lets readings share an entry in Fyne's cache of widths. All digits are equally wide.
func zeroDigit(r rune) rune {
	if '0' <= r && r <= '9' {
		return '0'
	}
	return r
}

// rowSample describes the rows for which the columns are sized.
type rowSample struct {
	types, epochs, writers columnSample
	typeNames              format.NameSet
	fields                 map[string]fieldSample
}

func (s *rowSample) addNames(env *shell.Env, rows []row) {
	for _, r := range rows {
		s.types.add(nameLabel(r.Type))
		s.epochs.add(format.Number(r.Epoch))
		if !store.IsReservedType(r.Type) { // the type says enough, and the content needs the room
			s.writers.add(writerName(env, r.Record))
		}
	}
}

// addValues takes rows that have a cell for each of the fields.
func (s *rowSample) addValues(fields []string, rows []row) {
	for _, r := range rows {
		if s.typeNames.Len() < maxTypeNames {
			s.typeNames.Add(nameLabel(r.Type))
		}
	}

	for i, field := range fields {
		sample := s.fields[field]
		for _, r := range rows {
			sample.add(r.cells[i])
		}
		s.fields[field] = sample
	}
}

// timeRange holds the earliest and the latest of some times.
type timeRange struct{ first, last time.Time }

func (r *timeRange) add(t time.Time) {
	if r.first.IsZero() || t.Before(r.first) {
		r.first = t
	}
	if t.After(r.last) {
		r.last = t
	}
}

// layout returns the shortest layout in which each time of the range is unambiguous.
func (r *timeRange) layout(now time.Time) string {
	date := format.Date(now)
	switch {
	case r.first.IsZero() || format.Date(r.first) == date && format.Date(r.last) == date:
		return time.TimeOnly
	case max(now.Sub(r.first), r.last.Sub(now)) < yearAfter:
		return "2 Jan 15:04:05"
	default:
		return "2 Jan 2006 15:04:05"
	}
}

// labelWidth measures text in the normal font, and adds a pixel for rounding.
func labelWidth(text string) float32 {
	return fyne.MeasureText(text, theme.TextSize(), fyne.TextStyle{}).Width + 1
}

// labelCache holds the labels of the names in a column.
type labelCache struct {
	names     *format.NameSet
	nameCount int
	width     float32
	labels    map[string]string
}

// fit returns the label of a name of a set, for a column of the given width.
func (c *labelCache) fit(names *format.NameSet, name string, width float32) string {
	valid := c.names == names && c.nameCount == names.Len() && c.width == width
	if !valid || len(c.labels) >= cachedRows {
		*c = labelCache{names: names, nameCount: names.Len(), width: width, labels: map[string]string{}}
	}

	label, ok := c.labels[name]
	if !ok {
		label = names.Fit(name, func(label string) bool { return labelWidth(label) <= width })
		c.labels[name] = label
	}
	return label
}
