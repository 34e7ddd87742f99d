package streamlog

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"hearth/relay/console"
	"hearth/ui/internal/format"
)

const (
	allTypes        = "All types"
	allWriters      = "All writers"
	hideRelayEvents = "Hide the relay's own events"
)

// typeItems lists the known types. A kept view can select types that the facets have yet to find.
func (f *filter) typeItems() ([]checkItem, string) {
	items := []checkItem{
		{key: "all", label: allTypes, checked: len(f.types) == 0 && !f.hidesRelayEvents, toggle: f.showAllTypes},
		{key: "hide", label: hideRelayEvents, checked: f.hidesRelayEvents, toggle: f.toggleRelayEvents},
	}

	types, names := f.knownTypes()
	for _, name := range types {
		items = append(items, checkItem{
			key:     "=" + name,
			label:   names.Shorten(nameLabel(name), format.MaxLineLen),
			checked: slices.Contains(f.types, name),
			toggle:  func() { f.toggleType(name) },
		})
	}
	return items, f.facets.note(len(f.facets.types))
}

// knownTypes returns the sorted types, and the set of their labels.
func (f *filter) knownTypes() ([]string, *format.NameSet) {
	types := slices.AppendSeq(slices.Clone(f.types), maps.Keys(f.facets.types))
	slices.Sort(types)

	names := new(format.NameSet)
	for _, name := range types {
		names.Add(nameLabel(name))
	}
	return slices.Compact(types), names
}

func (f *filter) showAllTypes() {
	f.types = nil
	f.hidesRelayEvents = false
	f.onFacetChange()
}

func (f *filter) toggleRelayEvents() {
	f.hidesRelayEvents = !f.hidesRelayEvents
	f.onFacetChange()
}

func (f *filter) toggleType(name string) {
	f.types = toggled(f.types, name)
	f.onFacetChange()
}

// toggled returns a copy of list without value, or with value if list lacks it. An empty result is nil.
func toggled(list []string, value string) []string {
	if i := slices.Index(list, value); i >= 0 {
		return slices.Concat(list[:i], list[i+1:])
	}
	return append(slices.Clip(list), value)
}

func (f *filter) typesTitle() string {
	switch {
	case len(f.types) == 1:
		_, names := f.knownTypes()
		return names.Shorten(nameLabel(f.types[0]), format.MaxTitleLen)
	case len(f.types) > 1:
		return format.Number(len(f.types)) + " types"
	case f.hidesRelayEvents:
		return "No relay events"
	default:
		return allTypes
	}
}

// writerLabels returns the labels of the known writers by their participants, and of "" for all.
func (f *filter) writerLabels() map[string]string {
	labels := map[string]string{"": allWriters}
	if f.writer != "" {
		kind, id, _ := strings.Cut(f.writer, ":")
		labels[f.writer] = actorLabel(f.env, console.Actor{Kind: kind, ID: id})
	}
	for actor := range f.facets.actors {
		labels[actor.Participant()] = actorLabel(f.env, actor)
	}
	return labels
}

func (f *filter) writerItems() ([]checkItem, string) {
	labels := f.writerLabels()
	var items []checkItem
	for _, writer := range slices.Sorted(maps.Keys(labels)) {
		items = append(items, checkItem{key: writer, label: labels[writer], checked: writer == f.writer, toggle: func() { f.chooseWriter(writer) }})
	}

	slices.SortStableFunc(items[1:], func(a, b checkItem) int { return cmp.Compare(a.label, b.label) })
	return items, f.facets.note(len(f.facets.actors))
}

func (f *filter) chooseWriter(writer string) {
	f.writer = writer
	f.writerMenu.closeMenu()
	f.onFacetChange()
}

func (f *filter) onFacetChange() {
	f.showFacets()
	f.onChange()
}

func (f *filter) showFacets() {
	f.typeMenu.Selected = f.typesTitle()
	f.writerMenu.Selected = f.writerLabels()[f.writer]
	for _, menu := range []*checkMenu{f.typeMenu, f.writerMenu} {
		menu.Refresh()
		menu.update()
	}
}
