package streamlog

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

const (
	allTypes        = "All types"
	allWriters      = "All writers"
	hideRelayEvents = "Hide the relay's own events"
)

// typeItems lists the known types. A kept view can select types that the facets have yet to find.
func (f *filter) typeItems() ([]widgets.Choice, string) {
	items := []widgets.Choice{
		{Label: allTypes, Checked: len(f.state.Types) == 0 && !f.state.HideRelayEvents, Choose: f.showAllTypes},
		{Label: hideRelayEvents, Checked: f.state.HideRelayEvents, Choose: f.toggleRelayEvents},
	}

	types, names := f.knownTypes()
	for _, name := range types {
		items = append(items, widgets.Choice{
			Name:    name,
			Label:   names.Shorten(nameLabel(name), format.MaxLineLen),
			Checked: slices.Contains(f.state.Types, name),
			Choose:  func() { f.toggleType(name) },
		})
	}
	return items, f.facets.Note(len(f.facets.Types))
}

// knownTypes returns the sorted types, and the set of their labels.
func (f *filter) knownTypes() ([]string, *format.NameSet) {
	types := slices.AppendSeq(slices.Clone(f.state.Types), maps.Keys(f.facets.Types))
	slices.Sort(types)

	names := new(format.NameSet)
	for _, name := range types {
		names.Add(nameLabel(name))
	}
	return slices.Compact(types), names
}

func (f *filter) showAllTypes() {
	f.state.Types = nil
	f.state.HideRelayEvents = false
	f.state.changed()
}

func (f *filter) toggleRelayEvents() {
	f.state.HideRelayEvents = !f.state.HideRelayEvents
	f.state.changed()
}

func (f *filter) toggleType(name string) {
	f.state.Types = toggled(f.state.Types, name)
	f.state.changed()
}

// toggled returns a copy of list without value, or with value if list lacks it. An empty result is nil.
func toggled[T comparable](list []T, value T) []T {
	if i := slices.Index(list, value); i >= 0 {
		return slices.Concat(list[:i], list[i+1:])
	}
	return append(slices.Clip(list), value)
}

func (f *filter) typesTitle() string {
	switch {
	case len(f.state.Types) == 1:
		_, names := f.knownTypes()
		return "Type: " + names.Shorten(nameLabel(f.state.Types[0]), maxShortLabel)
	case len(f.state.Types) > 1:
		return "Types: " + format.Number(len(f.state.Types))
	case f.state.HideRelayEvents:
		return "Types: no relay events"
	default:
		return allTypes
	}
}

// writerLabels returns the labels of the known writers by their participants, and of "" for all.
func (f *filter) writerLabels() map[string]string {
	labels := map[string]string{"": allWriters}
	if f.state.Writer != "" {
		kind, id, _ := strings.Cut(f.state.Writer, ":")
		labels[f.state.Writer] = actorLabel(f.env, admin.Actor{Kind: kind, ID: id})
	}
	for _, actor := range f.writers() {
		labels[actor.Participant()] = actorLabel(f.env, actor)
	}
	return labels
}

// writers returns the actors of the events. For entries it needs no scan, because each writer has
// an access key of the stream's space, or no key.
func (f *filter) writers() []admin.Actor {
	if f.events {
		return slices.Collect(maps.Keys(f.facets.Actors))
	}

	actors := []admin.Actor{browse.EntryActor("")}
	for _, key := range f.env.Keys {
		if key.Space == f.facets.Ref.Space {
			actors = append(actors, browse.EntryActor(key.ID))
		}
	}
	return actors
}

func (f *filter) writerItems() ([]widgets.Choice, string) {
	labels := f.writerLabels()
	var items []widgets.Choice
	for _, writer := range slices.Sorted(maps.Keys(labels)) {
		items = append(items, widgets.Choice{Label: labels[writer], Checked: writer == f.state.Writer, Choose: func() { f.chooseWriter(writer) }})
	}

	slices.SortStableFunc(items[1:], func(a, b widgets.Choice) int { return cmp.Compare(a.Label, b.Label) })
	return items, f.facets.Note(len(f.facets.Actors))
}

func (f *filter) chooseWriter(writer string) {
	f.state.Writer = writer
	f.state.changed()
}

func (f *filter) showFacets() {
	f.typeMenu.render(f.typesTitle())

	title := allWriters
	if f.state.Writer != "" {
		title = "Writer: " + f.writerLabels()[f.state.Writer]
	}
	f.writerMenu.render(title)
}
