package ruleeditor

import (
	"context"
	"reflect"
	"slices"

	"hearth/relay/admin"
	"hearth/relay/automation/rules"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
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
	sameAction := old.Then.Name == next.Then.Name && reflect.DeepEqual(old.Then.Params, next.Then.Params)
	losesStream := slices.ContainsFunc(old.Streams, func(name string) bool { return !slices.Contains(next.Streams, name) })

	switch {
	case !old.FiresEnds():
		return ""
	case !next.FiresEnds() || !old.HasScopeOf(&next):
		return "After this change, a condition that holds now fires no end." + advice
	case losesStream:
		return "A condition that holds in a removed stream fires no end." + advice
	case active && !sameAction:
		return "Its end will use the new action. If that is for another device, switch the old device off yourself."
	}
	return ""
}

// confirmLostEnds calls next, after asking if saving text could leave a device on.
func (v *Rule) confirmLostEnds(space, text string, next func()) {
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		active := describeLostEnds(ctx, v.env.Owner, space, text)
		if active == "" {
			return next, nil
		}

		message := active + " This change loses its end. Wait until the rule has switched the device off, or do that yourself."
		return func() { v.confirmSave("Save, although a device may stay on?", message, next) }, nil
	}, v.fail)
}

// confirmSave asks whether to save despite a message, and calls next if so.
func (e *editor[D]) confirmSave(title, message string, next func()) {
	widgets.Confirm(widgets.WindowOf(e.Content), title, message, "Save anyway", func(yes bool) {
		if yes {
			next()
		} else {
			e.save.Enable()
		}
	})
}

// describeLostEnds names the active scopes whose devices stay on if text replaces the rule of its
// name, or returns "". It reads the current status, because a state can start during an edit.
func describeLostEnds(ctx context.Context, a admin.Automations, space, text string) string {
	drafts, _ := rules.Drafts([]byte(text)) // saving reports an invalid text
	i := slices.IndexFunc(drafts, func(d rules.Draft) bool { return !d.Schedule })
	if i < 0 {
		return ""
	}
	next, err := rules.Parse(drafts[i].JSON)
	if err != nil {
		return ""
	}

	saved, _ := a.Rule(ctx, admin.RuleRef{Space: space, Name: next.Name}) // the rule may be new
	old, _ := rules.Parse([]byte(saved.Text))                             // an invalid rule has no states
	for n, s := range saved.Streams {
		if !old.LeavesDeviceOn(&next, s.Stream) {
			saved.Streams[n].Active = ""
		}
	}
	return format.ActiveScopes(saved)
}
