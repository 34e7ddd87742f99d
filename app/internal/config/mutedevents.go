package config

import (
	"fmt"
	"slices"
	"strings"

	"hearth/relay/admin"
	"hearth/relay/automation"
)

// checkMutedEvents validates the "untold" setting: the kinds of system events that are
// not published to _relay.
func checkMutedEvents(kinds []admin.SystemEventKind) error {
	for _, kind := range kinds {
		if !slices.Contains(admin.SystemEventKinds(), kind) {
			return fmt.Errorf("unknown system event kind %.40q; valid kinds: %s", kind, joinNames(admin.SystemEventKinds()))
		}
	}
	return nil
}

// SystemEvents returns the kinds of system events to publish.
func (s Settings) SystemEvents() (kinds []automation.SystemEventKind) {
	for _, kind := range automation.SystemEventKinds() {
		if !slices.Contains(s.Values().MutedEvents.Value, admin.SystemEventKind(kind)) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// MutedEventsSummary describes which system events are published.
func MutedEventsSummary(kinds []admin.SystemEventKind) string {
	switch len(kinds) {
	case 0:
		return "All system events are published to _relay."
	case len(admin.SystemEventKinds()):
		return "No system events are published to _relay."
	default:
		return "System events are published to _relay, except " + joinNames(kinds) + "."
	}
}

// joinNames joins names with commas.
func joinNames[T ~string](names []T) string {
	texts := make([]string, 0, len(names))
	for _, name := range names {
		texts = append(texts, string(name))
	}
	return strings.Join(texts, ", ")
}
