package wording

import (
	"slices"
	"testing"
)

func TestList(t *testing.T) {
	for _, test := range []struct {
		items []string
		want  string
	}{
		{nil, ""},
		{[]string{"a"}, "a"},
		{[]string{"a", "b"}, "a, b"},
		{[]string{"a", "b", "c"}, "a, b and 1 more"},
		{slices.Repeat([]string{"a"}, 1002), "a, a and 1,000 more"},
	} {
		if got := List(test.items, 2); got != test.want {
			t.Errorf("List of %d items = %q, want %q", len(test.items), got, test.want)
		}
	}
}
