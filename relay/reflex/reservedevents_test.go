package reflex

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestReservedEventsMatchReservedTypes(t *testing.T) {
	if diff := cmp.Diff(reservedTypes, slices.Sorted(maps.Keys(ReservedEvents()))); diff != "" {
		t.Errorf("(-reservedTypes +ReservedEvents)\n%s", diff)
	}
}
