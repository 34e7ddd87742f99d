package restore

import (
	"hearth/relay"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

var fateLabels = map[relay.Fate]string{
	relay.FateSame:     "no entries lost", // not "unchanged": a corrupt stream gets sound entries
	relay.FateForward:  "gains entries",
	relay.FateNew:      "added",
	relay.FateBack:     "ends earlier",
	relay.FateDiverged: "history differs",
	relay.FateReplaced: "replaced",
	relay.FateGone:     "removed",
}

// Describe converts the result of a restore or a preview.
func Describe(r relay.Restored) computer.RestorePreview {
	var affected, others []computer.StreamChange
	for _, s := range r.Streams {
		c := computer.StreamChange{StreamRef: s.StreamRef, Before: s.Before, After: s.Head, Result: fateLabels[s.Fate], Affected: s.Lost()}
		if c.Affected {
			affected = append(affected, c)
		} else {
			others = append(others, c)
		}
	}
	var lacking []string
	for _, ref := range r.LackingBlobs {
		lacking = append(lacking, StreamName(ref))
	}
	return computer.RestorePreview{
		Made: r.Made, Aside: r.Aside, Affected: len(affected), PairAgain: r.PairAgain,
		LostKeys: keyNames(r.LostKeys), ActivatedKeys: keyNames(r.ActivatedKeys), Lacking: r.Lacking,
		LostHooks: hookNames(r.LostHooks), ActivatedHooks: hookNames(r.ActivatedHooks), LackingBlobs: lacking,
		OmittedSettings: r.OmittedSettings, UnreadSettings: r.UnreadSettings, DemotedKeys: keyNames(r.DemotedKeys),
		Ahead: r.Ahead, StateRules: r.StateRules, HeldRules: r.HeldRules, OnHold: r.OnHold,
		URL:        r.URL,
		Streams:    append(affected, others...),
		Unreadable: r.Unreadable,

		DamagedFile:  r.DamagedFile,
		DamagedPacks: len(r.DamagedPacks),
		UnreadBlobs:  r.UnreadBlobs,
	}
}

// StreamName returns the name of a stream, with its space unless that is the default space.
func StreamName(ref admin.StreamRef) string {
	if ref.Space == access.DefaultSpace {
		return ref.Name
	}
	return ref.Name + " in " + ref.Space
}

func keyNames(keys []admin.Key) (names []string) {
	for _, k := range keys {
		names = append(names, k.Name)
	}
	return names
}

func hookNames(hooks []admin.Hook) (names []string) {
	for _, h := range hooks {
		names = append(names, h.Name)
	}
	return names
}
