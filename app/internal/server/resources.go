package server

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"

	"hearth/app/internal/config"
	"hearth/discovery"
	"hearth/relay/admin"
	"hearth/relay/automation/actions"
)

// Resources implements [admin.ActionSettings].
func (srv *Server) Resources(context.Context) (admin.Resources, error) {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	return srv.settings.Saved.Automations.Options().Actions.Resources(), nil
}

// ChangeResources implements [admin.ActionSettings].
func (srv *Server) ChangeResources(_ context.Context, change admin.ResourceChange) error {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	if srv.stopping {
		return errors.New("cannot change settings while the relay is stopping")
	}
	after, err := srv.settings.SaveResources(change)
	if err != nil {
		return err
	}
	srv.setSettings(after)
	srv.relay.SetActionSettings(after.Saved.Automations.Options().Actions)
	srv.changes.send()
	return srv.relay.PlanOffsite(after.OffsitePlan(), false) // its key may have changed
}

// savedSettings is the settings file of a stopped relay.
type savedSettings struct{ folder string }

// Resources implements [admin.ActionSettings].
func (s savedSettings) Resources(context.Context) (admin.Resources, error) {
	saved, err := config.ReadFile(s.folder)
	if err != nil {
		return admin.Resources{}, err
	}
	return saved.Automations.Options().Actions.Resources(), nil
}

// ChangeResources implements [admin.ActionSettings].
func (e *stoppedEditor) ChangeResources(_ context.Context, change admin.ResourceChange) error {
	s, err := config.Load(config.ForFolder(e.folder))
	if err != nil {
		return err
	}
	_, err = s.SaveResources(change)
	return err
}

// TestChannel implements [admin.ActionTester]. This process sends the message.
func (r *stoppedKeeper) TestChannel(ctx context.Context, request admin.ChannelRequest) error {
	s, err := config.Load(config.ForFolder(r.folder))
	if err != nil {
		return err
	}

	sender := actions.New(actions.Options{
		Settings:    func() actions.Settings { return s.Saved.Automations.Options().Actions },
		LookupLocal: localResolver(effectiveValues(s)),
		Logger:      slog.New(slog.DiscardHandler),
	})
	return sender.TestChannel(ctx, request)
}

// localResolver returns a function that resolves .local names by mDNS.
func localResolver(v admin.Values) func(ctx context.Context, host string) ([]netip.Addr, error) {
	var resolver discovery.Resolver
	return func(ctx context.Context, host string) ([]netip.Addr, error) {
		return resolver.Lookup(ctx, host, config.DiscoveryOptions(v.Interfaces.Value))
	}
}
