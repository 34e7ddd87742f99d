package ruleeditor

import (
	"reflect"
	"slices"

	"hearth/relay/automation/rules"
)

// editWarning warns if an edit keeps active states from firing their end, which can leave a
// device switched on. If the rule has active states, it also warns of a changed action. It returns ""
// for other edits, and for text that is not a valid rule in JSON.
func editWarning(saved, edited string, active bool) string {
	const advice = " If the rule has switched a device on, switch it off yourself."

	old, savedErr := rules.Parse([]byte(saved))
	next, editedErr := rules.Parse([]byte(edited))
	if savedErr != nil || editedErr != nil {
		return ""
	}
	sameScope := slices.Equal(slices.Sorted(slices.Values(old.Scope.Fields)), slices.Sorted(slices.Values(next.Scope.Fields)))
	sameAction := old.Then.Name == next.Then.Name && reflect.DeepEqual(old.Then.Params, next.Then.Params)
	losesStream := slices.ContainsFunc(old.Streams, func(name string) bool { return !slices.Contains(next.Streams, name) })

	switch {
	case !old.FiresEnds():
		return ""
	case !next.FiresEnds() || !sameScope:
		return "After this change, a condition that holds now fires no end." + advice
	case losesStream:
		return "A condition that holds in a removed stream fires no end." + advice
	case active && !sameAction:
		return "Its end will use the new action. If that is for another device, switch the old device off yourself."
	}
	return ""
}
