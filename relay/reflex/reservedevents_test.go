package reflex

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/automation"
)

func TestReservedEventsMatchReservedTypes(t *testing.T) {
	if diff := cmp.Diff(automation.ReservedTypes, slices.Sorted(maps.Keys(ReservedEvents()))); diff != "" {
		t.Errorf("(-automation.ReservedTypes +ReservedEvents)\n%s", diff)
	}
}
