package ruleeditor

import (
	"slices"

	"github.com/go-json-experiment/json"
)

// editWarning warns if an edit keeps active states from firing their end, which can leave a
// device switched on. It returns "" for other edits, and for text that is not JSON.
func editWarning(saved, edited string) string {
	const advice = " If the rule has switched a device on, switch it off yourself."

	var old, next ruleJSON
	if json.Unmarshal([]byte(saved), &old) != nil || json.Unmarshal([]byte(edited), &next) != nil {
		return ""
	}
	sameScope := slices.Equal(slices.Sorted(slices.Values(old.Scope.Fields)), slices.Sorted(slices.Values(next.Scope.Fields)))
	losesStream := slices.ContainsFunc(old.Streams, func(name string) bool { return !slices.Contains(next.Streams, name) })

	switch {
	case !old.When.Pattern.firesEnds():
		return ""
	case !next.When.Pattern.firesEnds() || !sameScope:
		return "After this change, a condition that holds now fires no end." + advice
	case losesStream:
		return "A condition that holds in a removed stream fires no end." + advice
	}
	return ""
}

func (p patternJSON) firesEnds() bool { return p.Fire == fireEnd || p.Fire == fireBoth }
