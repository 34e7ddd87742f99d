package server

import (
	"context"
	"errors"

	"hearth/relay/console"
)

// Resources implements [console.ActionSettings].
func (srv *Server) Resources(context.Context) (console.Resources, error) {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	return srv.settings.Saved.Automations.Options().Actions.Resources(), nil
}

// ChangeResources implements [console.ActionSettings].
func (srv *Server) ChangeResources(_ context.Context, change console.ResourceChange) error {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	if srv.stopping {
		return errors.New("cannot change settings while the relay is stopping")
	}
	after, err := srv.settings.SaveResources(change)
	if err != nil {
		return err
	}
	srv.settings = after
	srv.relay.SetActionSettings(after.Saved.Automations.Options().Actions)
	srv.changes.send()
	return nil
}
