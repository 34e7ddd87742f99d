package config

import (
	"maps"
	"slices"

	"hearth/relay/admin"
)

// SaveResources saves a change like [Settings.Save] and returns a copy of s with it applied.
func (s Settings) SaveResources(change admin.ResourceChange) (_ Settings, err error) {
	if s.Saved.Automations, err = s.Saved.Automations.withResources(change); err != nil {
		return Settings{}, err
	}
	file, err := ReadFile(s.Folder.Value)
	if err != nil {
		return Settings{}, err
	}
	if file.Automations, err = file.Automations.withResources(change); err != nil {
		return Settings{}, err
	}
	return s, file.Write(s.Folder.Value)
}

// withResources returns a copy with the change applied.
func (a *Automations) withResources(change admin.ResourceChange) (*Automations, error) {
	before := a.Options().Actions
	after, err := before.With(change)
	if err != nil {
		return nil, err
	}
	var changed []member
	if !slices.Equal(before.Webhooks, after.Webhooks) {
		changed = append(changed, member{"webhooks", after.Webhooks})
	}
	if !maps.Equal(before.Secrets, after.Secrets) {
		changed = append(changed, member{"secrets", after.Secrets})
	}
	if !maps.Equal(before.Channels, after.Channels) {
		changed = append(changed, member{"channels", after.Channels})
	}
	return a.withMembers(changed)
}
