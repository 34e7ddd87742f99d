package problem

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

// brokenHook is a hook whose stream takes no events.
type brokenHook struct {
	admin.HookSpec
	erased bool // the stream's name is blocked; otherwise the stream holds entries
}

// readBrokenHooks returns up to maxNamed hooks that cannot publish.
func readBrokenHooks(ctx context.Context, owner admin.Owner, hooks []admin.Hook) (broken []brokenHook, err error) {
	if len(hooks) == 0 {
		return nil, nil
	}

	blocked, err := owner.ErasedStreams(ctx)
	kinds := make(map[admin.StreamRef]admin.Kind)
	for _, h := range hooks {
		ref := h.Ref()
		if _, known := kinds[ref]; !known {
			stream, streamErr := owner.Stream(ctx, ref)
			if !errors.Is(streamErr, admin.ErrNotFound) { // the first event creates a missing stream
				err = cmp.Or(err, streamErr)
			}
			kinds[ref] = stream.Kind
		}

		erased := slices.ContainsFunc(blocked, func(e admin.ErasedStream) bool { return e.StreamRef == ref })
		if erased || kinds[ref] == admin.KindEntries {
			broken = append(broken, brokenHook{h.HookSpec, erased})
		}
	}
	return broken[:min(len(broken), maxNamed)], err
}

func (l *List) addHooks(broken []brokenHook, dataFlag string) {
	for _, h := range broken {
		reason := " holds entries instead of events."
		advice := "" // the catalog's
		hint := "Use hearth hooks delete NAME and hearth hooks add."
		if h.erased {
			reason = " was erased."
			advice = "Release the stream's name in Streams, or delete the hook."
			hint = `Use "` + cause.ReleaseCommand(h.Ref().Space, h.Stream) + dataFlag + `" or hearth hooks delete NAME.`
		}

		p := l.add(HookBroken, "The hook "+quote(h.Name)+" cannot publish, because its stream "+quote(h.Stream)+reason, advice)
		p.Hint = hint
	}
}
