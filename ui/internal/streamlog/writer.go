package streamlog

import (
	"cmp"
	"slices"
	"strings"

	"hearth/internal/browse"
	"hearth/relay/console"
	"hearth/relay/console/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// writerName names the writer of a record in a word or two.
func writerName(env *shell.Env, r browse.Record) string {
	if r.Actor.Kind != "" {
		return actorName(env, r.Actor)
	}
	return cmp.Or(env.DeviceName(r.Writer), keylessWriter(env))
}

// keylessWriter names the writers without an access key.
func keylessWriter(env *shell.Env) string {
	switch {
	case env.Open:
		return "no key"
	case env.Link != nil:
		return "the relay"
	default:
		return "this computer"
	}
}

// actorName names an actor in a word or two. A device publishes under the ID of its access key.
func actorName(env *shell.Env, a console.Actor) string {
	isDevice := a.Kind == "source" && slices.ContainsFunc(env.Keys, func(k console.Key) bool { return k.ID == a.ID })
	ownerIsLocal := !slices.ContainsFunc(env.Keys, func(k console.Key) bool { return k.Admin })
	switch {
	case isDevice:
		return env.DeviceName(a.ID)
	case a.Participant() == "user:local":
		return keylessWriter(env)
	case a.Participant() == "user:owner" && ownerIsLocal:
		return "this computer"
	default:
		return render.Line(cmp.Or(a.Name, a.ID, a.Kind), format.MaxLineLen)
	}
}

// actorLabel is like actorName, but tells apart actors that have the same name.
func actorLabel(env *shell.Env, a console.Actor) string {
	name := actorName(env, a)
	detail := a.ID
	if name == a.ID {
		detail = strings.ReplaceAll(a.Kind, "_", " ")
	}
	return name + " (" + render.Line(detail, format.MaxLineLen) + ")"
}
