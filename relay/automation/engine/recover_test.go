package engine_test

import (
	"encoding/json"
	"slices"
	"testing"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

func TestRepairedStateDecodes(t *testing.T) {
	t.Parallel()
	var s rules.State
	if err := json.Unmarshal(store.ActiveState(`{"room":"hall"}`, 7, 9), &s); err != nil {
		t.Fatal(err)
	}

	want := []rules.Member{{Seq: 7, TS: 9}}
	if !s.Active || len(s.Scope) != 1 || !slices.Equal(s.Members, want) {
		t.Errorf("state = %+v, want an active state with one scope field and members %+v", s, want)
	}
}
