package streamlog

import (
	"cmp"
	"slices"
	"strings"

	"hearth/relay/admin"
	"hearth/relay/admin/render"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// The actors that stand for no device.
const (
	ownerActor   = "user:owner" // the window and the commands
	keylessActor = "user:local"
)

// writerName names the writer of a record in a word or two.
func writerName(env *shell.Env, r browse.Record) string {
	device := env.DeviceName(r.Writer)
	switch {
	case r.Actor.Participant() == ownerActor:
		return cmp.Or(device, env.RelayComputer())
	case r.Actor.Kind == "" || r.Actor.Participant() == keylessActor:
		return cmp.Or(device, keylessWriter(env))
	default:
		return actorName(env, r.Actor)
	}
}

// keylessWriter names the writers without an access key. On an open relay, they can be anywhere.
// An entry does not record whether the relay was open at the time, so the current setting decides.
func keylessWriter(env *shell.Env) string {
	if env.Open {
		return "no key"
	}
	return env.RelayComputer()
}

// actorName names an actor in a word or two. A device publishes under the ID of its access key.
func actorName(env *shell.Env, a admin.Actor) string {
	if a.Kind == "source" && slices.ContainsFunc(env.Keys, func(k admin.Key) bool { return k.ID == a.ID }) {
		return env.DeviceName(a.ID)
	}
	return render.Line(cmp.Or(a.Name, a.ID, a.Kind), format.MaxLineLen)
}

// actorLabel names an actor in the menu of writers. It tells apart actors that have the same name.
func actorLabel(env *shell.Env, a admin.Actor) string {
	switch a.Participant() {
	case keylessActor:
		return keylessWriter(env) + " (apps)"
	case ownerActor:
		if slices.ContainsFunc(env.Keys, func(k admin.Key) bool { return k.Admin }) {
			return env.RelayComputer() + " and administrators (Hearth)"
		}
		return env.RelayComputer() + " (Hearth)"
	}

	name := actorName(env, a)
	detail := a.ID
	if name == a.ID {
		detail = strings.ReplaceAll(a.Kind, "_", " ")
	}
	return name + " (" + render.Line(detail, format.MaxLineLen) + ")"
}
