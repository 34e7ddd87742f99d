package relay

import (
	"context"
	"net/http"

	"hearth/relay/admin"
	"hearth/relay/automation/hooks"
	"hearth/relay/guard"
	"hearth/relay/store"
)

func (r *Relay) newHookHandler(requestGuard *guard.Guard) *hooks.Handler {
	return hooks.NewHandler(hooks.Options{
		Registry: r.hooks, Service: r.automation.service, Observer: r.observer.Automation(),
		OnNetwork: r.onNetwork, IsPublic: requestGuard.IsPublic,
		IsOpen: func() bool { return r.open.Load() && !r.requireKeys.Load() },
	})
}

func (r *Relay) hasHookToken(req *http.Request) bool { return r.hooks.Accepts(req.URL.Path) }

// isReservedForHook reports whether req must not create a stream because a hook names it.
// This applies only to "hearth append", because the protocol lets an app create any stream.
func (r *Relay) isReservedForHook(req *http.Request, ref store.Ref) bool {
	return req.UserAgent() == admin.AppendUserAgent && r.hooks.PublishesTo(ref)
}

func (r *Relay) onHookChange(change string, hook admin.HookSpec) {
	r.options.Logger.Info("hook", "change", change, "name", hook.Name, "space", hook.Space, "stream", hook.Stream, "allow_http", hook.AllowHTTP)
	if change == hooks.Deleted {
		r.backUpWithdrawal()
	}
	r.hub.Nudge()
}

// ListHooks lists the incoming webhooks, like [admin.Hooks].
func (r *ReadOnlyRelay) ListHooks(ctx context.Context) ([]admin.Hook, error) {
	stored, err := r.reader.Hooks(ctx)
	if err != nil {
		return nil, err
	}
	return hooks.Describe(stored)
}
