package streamlog

// keptSearch is the search of a stream that is not open.
type keptSearch struct {
	text           string
	types, writers []string
	facets         *facets // has the labels of types and writers
	period         period
	chartField     string // empty for no chart
	groupField     string // empty for no groups
}

// keepSearch notes the search of the open stream, if it has one.
func (v *View) keepSearch() {
	f := v.filter
	if !isFiltered(f.query()) && v.chart.menu.field == "" && v.groupBy.field == "" {
		return
	}

	v.searches[idOf(v.stream)] = keptSearch{
		text:       f.text.Text,
		types:      f.types.selection(),
		writers:    f.writers.selection(),
		facets:     f.facets,
		period:     f.period.value,
		chartField: v.chart.menu.field,
		groupField: v.groupBy.field,
	}
}

// restoreSearch moves the kept search of the open stream back into the controls.
func (v *View) restoreSearch() {
	kept, ok := v.searches[idOf(v.stream)]
	if !ok {
		return
	}
	delete(v.searches, idOf(v.stream))

	kept.facets.head = v.stream.Head
	v.filter.restore(kept)
	v.chart.menu.set(kept.chartField)
	v.groupBy.set(kept.groupField)
}
