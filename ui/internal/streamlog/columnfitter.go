package streamlog

import (
	"slices"

	"hearth/relay/browse"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// These list a group's numbers in the order in which they give way. The extremes of a state say little.
var (
	expendableNumbers  = []int{browse.StatsCount, browse.StatsSkipped, browse.StatsMean, browse.StatsTimeMean, browse.StatsMin, browse.StatsMax}
	expendableOfStates = []int{browse.StatsMin, browse.StatsMax, browse.StatsCount, browse.StatsSkipped, browse.StatsMean, browse.StatsTimeMean}
)

// columnFitter narrows and hides columns until they fit a width.
type columnFitter struct {
	columns    []widgets.Column
	width      float32
	grouped    bool
	onlyStates bool // the groups' numbers are of states

	name   *widgets.Column // the type, or the value of a group
	fields []fittedField
}

type fittedField struct {
	*widgets.Column
	minWidth float32 // shows a number in full, but perhaps not the title
}

// fit returns the number of fields that have no room.
//
// A row must tell its device and the chosen readings, so these stay longest. The writer and the end
// of a long name appear only if half of the width remains for the fields and the content. After
// that, these shrink or disappear in turn: the content beside fields, the position or count, a group's
// numbers, long titles and texts, the time, and the last fields. Any room that then remains goes to
// the columns that are cut.
func (f columnFitter) fit() (crowdedOut int) {
	full := slices.Clone(f.columns)
	for i, c := range full {
		f.columns[i].Width = min(c.Width, maxNameWidth)
	}

	content := &f.columns[contentColumn]
	var least, ample float32 // the room that the content needs and wants
	if !content.Hidden {
		least = minContentWidth
		ample = f.width / 2
		for _, field := range f.fields {
			least = minContentWidth / 2
			ample -= field.Width + style.Gap
		}
		ample = max(ample, least)
	}

	f.narrow(&f.columns[writerColumn], minNameWidth, ample)
	f.hideFor(writerColumn, ample)
	f.narrow(f.name, shortNameWidth, ample)

	switch {
	case len(f.fields) > 0 || !f.columns[statsColumn].Hidden:
		f.hideFor(contentColumn, least)
		crowdedOut = f.fitFields()
	case f.grouped:
		f.hideFor(timeColumn, least)
	case !f.name.Hidden:
		f.hideFor(numberColumn, least)
	}

	if content.Hidden {
		f.widen(full, f.spare())
	} else {
		f.widen(full, f.spare()-max(ample, minContentWidth)-1) // a pixel for rounding
	}
	return crowdedOut
}

// widen shares room among the visible columns that lack their full width.
func (f columnFitter) widen(full []widgets.Column, room float32) {
	lacks := make([]float32, len(full))
	for i, c := range f.columns {
		if !c.Hidden {
			lacks[i] = full[i].Width - c.Width
		}
	}

	limit := fairShare(lacks, room)
	for i, lack := range lacks {
		f.columns[i].Width += min(lack, limit)
	}
}

// fairShare returns the limit up to which room can meet each demand.
func fairShare(demands []float32, room float32) float32 {
	rest := room
	for i, demand := range slices.Sorted(slices.Values(demands)) {
		share := rest / float32(len(demands)-i)
		if demand > share {
			return max(0, share)
		}
		rest -= demand
	}
	return room
}

func (f columnFitter) fitFields() (crowdedOut int) {
	f.hideFor(numberColumn, 0)

	expendable := expendableNumbers
	if f.onlyStates {
		expendable = expendableOfStates
	}
	for _, i := range expendable {
		if f.grouped {
			f.hideFor(statsColumn+i, 0)
		}
	}

	var gain float32 // from narrowing all fields
	for _, field := range f.fields {
		gain += field.excess()
	}
	f.hideFor(timeColumn, -gain)

	for _, field := range slices.Backward(f.fields[min(1, len(f.fields)):]) {
		if f.spare() < -gain {
			field.Hidden = true
			gain -= field.excess()
			crowdedOut++
		}
	}

	if lack := -f.spare(); lack > 0 && gain > 0 {
		for _, field := range f.fields {
			field.Width -= field.excess() * min(1, lack/gain)
		}
	}
	return crowdedOut
}

func (f fittedField) excess() float32 { return max(0, f.Width-f.minWidth) }

// spare returns the width that remains for the content. It is negative if the columns do not fit.
func (f columnFitter) spare() float32 {
	spare := f.width - style.Gap
	for _, c := range f.columns {
		if !c.Hidden {
			spare -= c.Width + style.Gap
		}
	}
	return spare
}

// narrow takes from a column, down to minWidth, until the wanted room is spare.
func (f columnFitter) narrow(c *widgets.Column, minWidth, wanted float32) {
	lack := wanted - f.spare()
	c.Width = min(c.Width, max(minWidth, c.Width-lack-1)) // a pixel for rounding
}

// hideFor hides column i unless the wanted room is spare.
func (f columnFitter) hideFor(i int, wanted float32) {
	if f.spare() < wanted {
		f.columns[i].Hidden = true
	}
}
