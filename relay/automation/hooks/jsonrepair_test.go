package hooks

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"reflect"
	"strings"
	"testing"
)

// A repair yields valid JSON or nothing, and resolves duplicates as encoding/json does.
func FuzzRepairJSON(f *testing.F) {
	for _, c := range mappings {
		if len(c.body) < 1000 {
			f.Add([]byte(c.body))
		}
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		repaired := finishRepair(repairTokens(text))
		if repaired != nil && !repaired.IsValid() {
			t.Fatalf("%q became the invalid %q", text, repaired)
		}

		shallow := len(text) < maxFields && bytes.Count(text, []byte("["))+bytes.Count(text, []byte("{")) <= maxRepairDepth
		var got, want any
		if !shallow || !jsontext.Value(text).IsValid(jsontext.AllowDuplicateNames(true)) || json.Unmarshal(text, &want) != nil {
			return
		}
		if err := json.Unmarshal(repaired, &got); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("%q became %q", text, repaired)
		}
	})
}

func TestRepairDepth(t *testing.T) {
	for depth, want := range map[int]bool{maxRepairDepth: true, maxRepairDepth + 1: false} {
		text := strings.Repeat("[", depth-1) + `{"a":1,"a":2}` + strings.Repeat("]", depth-1)
		if got := finishRepair(repairTokens([]byte(text))) != nil; got != want {
			t.Errorf("depth %d: repaired = %t, want %t", depth, got, want)
		}
	}
}
