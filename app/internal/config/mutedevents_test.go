package config

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/relay/automation"
)

// The owner and the relay list the same kinds of system events.
func TestSystemEventKindsMatch(t *testing.T) {
	t.Parallel()
	var got []admin.SystemEventKind
	for _, kind := range automation.SystemEventKinds() {
		got = append(got, admin.SystemEventKind(kind))
	}
	if diff := cmp.Diff(got, admin.SystemEventKinds()); diff != "" {
		t.Error(diff)
	}
}
