package streamlog

import (
	"maps"
	"slices"

	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/ui/internal/shell"
)

// placeLines gives places to the drawable groups. skipped holds the ticked groups that have values,
// but cannot be drawn yet.
//
// A new group takes an unused place, and keeps it until the user unticks the group. The place of an
// unticked group stays empty, so that the user can give it to another group. While a ticked group
// has no values, another group borrows its place.
func placeLines(old shell.ChartLines, drawable, skipped []admin.GroupKey) shell.ChartLines {
	var free []int
	for place, key := range old.Lines {
		hasValues := slices.Contains(drawable, key) || slices.Contains(skipped, key)
		if isTicked(old, key) && !hasValues {
			free = append(free, place)
		}
	}

	placed := shell.ChartLines{Lines: slices.Clone(old.Lines), Unticked: old.Unticked}
	borrowers := map[admin.GroupKey]int{}
	var waiting []admin.GroupKey
	for _, key := range drawable {
		place, hasBorrowed := old.Borrowers[key]
		switch {
		case slices.Contains(old.Lines, key) || slices.Contains(old.Unticked, key):
		case len(placed.Lines) < browse.MaxLines:
			placed.Lines = append(placed.Lines, key)
		case hasBorrowed && slices.Contains(free, place):
			borrowers[key] = place
			free = toggled(free, place)
		default:
			waiting = append(waiting, key)
		}
	}

	for i := range min(len(waiting), len(free)) {
		borrowers[waiting[i]] = free[i]
	}
	if len(borrowers) > 0 {
		placed.Borrowers = borrowers
	}
	return placed
}

// toggleLine ticks or unticks a group. It reports false if all places have ticked groups already.
func toggleLine(c shell.ChartLines, key admin.GroupKey) (shell.ChartLines, bool) {
	c.Lines = slices.Clone(c.Lines)
	empty := slices.IndexFunc(c.Lines, func(key admin.GroupKey) bool { return !isTicked(c, key) })
	switch {
	case isTicked(c, key):
		c.Unticked = toggled(c.Unticked, key)
		return c, true
	case slices.Contains(c.Lines, key): // it gets its color back
	case len(c.Lines) < browse.MaxLines:
		c.Lines = append(c.Lines, key)
	case empty >= 0:
		c.Lines[empty] = key
	default:
		return c, false
	}

	if slices.Contains(c.Unticked, key) {
		c.Unticked = toggled(c.Unticked, key)
	}
	return c, true
}

func isTicked(c shell.ChartLines, key admin.GroupKey) bool {
	return slices.Contains(c.Lines, key) && !slices.Contains(c.Unticked, key)
}

func tickedLines(c shell.ChartLines) []admin.GroupKey {
	return slices.DeleteFunc(slices.Clone(c.Lines), func(key admin.GroupKey) bool { return !isTicked(c, key) })
}

// lineColor returns the place that a group owns or has borrowed.
func lineColor(c shell.ChartLines, key admin.GroupKey) (place int, ok bool) {
	if isTicked(c, key) {
		return slices.Index(c.Lines, key), true
	}
	place, ok = c.Borrowers[key]
	return place, ok
}

func sameLines(a, b shell.ChartLines) bool {
	return slices.Equal(a.Lines, b.Lines) && slices.Equal(a.Unticked, b.Unticked) && maps.Equal(a.Borrowers, b.Borrowers)
}
