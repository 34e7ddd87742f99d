package screentest

import (
	"context"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/automation/actions"
)

// ActionSettings implements [admin.ActionSettings] for a relay without a settings file.
type ActionSettings struct {
	relay *relay.Relay
	Saved actions.Settings
}

// Resources implements [admin.ActionSettings].
func (s *ActionSettings) Resources(context.Context) (admin.Resources, error) {
	return s.Saved.Resources(), nil
}

// ChangeResources implements [admin.ActionSettings].
func (s *ActionSettings) ChangeResources(_ context.Context, change admin.ResourceChange) error {
	after, err := s.Saved.With(change)
	if err == nil {
		s.Saved = after
		s.relay.SetActionSettings(after)
	}
	return err
}
