package apptest

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// WantAllFields checks that T keeps every key and value of a JSON file when it is decoded and
// encoded again. T may have further keys.
func WantAllFields[T any](t *testing.T, path string) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
	}
	stored, err := os.ReadFile(path)
	check(err)

	var value T
	check(json.Unmarshal(stored, &value))
	encoded, err := json.Marshal(value)
	check(err)

	var want, got any
	check(json.Unmarshal(stored, &want))
	check(json.Unmarshal(encoded, &got))
	if diff := cmp.Diff(want, got, cmp.FilterPath(isAdded, cmp.Ignore())); diff != "" {
		t.Errorf("%s (-want +got):\n%s", path, diff)
	}
}

// isAdded reports whether only the second value has the key at path.
func isAdded(path cmp.Path) bool {
	step, isKey := path.Last().(cmp.MapIndex)
	if !isKey {
		return false
	}
	want, _ := step.Values()
	return !want.IsValid()
}
