package config

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/console"
	"hearth/relay/reflex"
)

// The console and the relay list the same kinds of system events.
func TestSystemEventKindsMatch(t *testing.T) {
	t.Parallel()
	var got []console.SystemEventKind
	for _, kind := range reflex.SystemEventKinds() {
		got = append(got, console.SystemEventKind(kind))
	}
	if diff := cmp.Diff(got, console.SystemEventKinds()); diff != "" {
		t.Error(diff)
	}
}
