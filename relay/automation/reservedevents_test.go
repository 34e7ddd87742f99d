package automation

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/store"
)

func TestReservedEventsMatchReservedTypes(t *testing.T) {
	if diff := cmp.Diff(store.ReservedTypes, slices.Sorted(maps.Keys(ReservedEvents()))); diff != "" {
		t.Errorf("(-automation.ReservedTypes +ReservedEvents)\n%s", diff)
	}
}
