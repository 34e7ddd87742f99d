package ruleeditor

import (
	"bytes"
	"slices"

	"github.com/go-json-experiment/json"
)

// editWarning warns if an edit keeps active states from firing their end, which can leave a
// device switched on. If the rule has active states, it also warns of a changed action. It returns ""
// for other edits, and for text that is not JSON.
func editWarning(saved, edited string, active bool) string {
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
	case active && !old.Then.equal(next.Then):
		return "Its end will use the new action. If that is for another device, switch the old device off yourself."
	}
	return ""
}

func (p patternJSON) firesEnds() bool { return p.Fire == fireEnd || p.Fire == fireBoth }

// equal ignores the white space and the order of the parameters.
func (t thenJSON) equal(other thenJSON) bool {
	a, b := t.Params.Clone(), other.Params.Clone()
	errA := a.Canonicalize()
	errB := b.Canonicalize()
	return t.Action == other.Action && errA == nil && errB == nil && bytes.Equal(a, b)
}
