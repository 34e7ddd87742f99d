package reflex

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/automation/eventtype"
)

func TestReservedEventsMatchReservedTypes(t *testing.T) {
	if diff := cmp.Diff(eventtype.Reserved, slices.Sorted(maps.Keys(ReservedEvents()))); diff != "" {
		t.Errorf("(-eventtype.Reserved +ReservedEvents)\n%s", diff)
	}
}
