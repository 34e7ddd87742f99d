package screentest

import (
	"context"

	"hearth/relay"
	"hearth/relay/console"
	"hearth/relay/reflex/actions"
)

// ActionSettings implements [console.ActionSettings] for a relay without a settings file.
type ActionSettings struct {
	relay *relay.Relay
	Saved actions.Settings
}

// Resources implements [console.ActionSettings].
func (s *ActionSettings) Resources(context.Context) (console.Resources, error) {
	return s.Saved.Resources(), nil
}

// ChangeResources implements [console.ActionSettings].
func (s *ActionSettings) ChangeResources(_ context.Context, change console.ResourceChange) error {
	after, err := s.Saved.With(change)
	if err == nil {
		s.Saved = after
		s.relay.SetActionSettings(after)
	}
	return err
}
