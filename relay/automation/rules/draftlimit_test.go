package rules

import (
	"errors"
	"strings"
	"testing"
)

func TestDraftLimit(t *testing.T) {
	for _, form := range []struct{ first, next, end string }{
		{"- a\n", "- a:\n  - 1\n  - 2\n  - 3\n", ""},
		{"a\n", "---\na:\n- 1\n- 2\n- 3\n", ""},
		{"{}", "{}", ""},
		{"[1", ",1", "]"},
		{`{"rules":[1`, ",1", "]}"},
	} {
		full := form.first + strings.Repeat(form.next, maxDrafts-1)
		if drafts, err := Drafts([]byte(full + form.end)); len(drafts) != maxDrafts {
			t.Errorf("%q at the limit: got %d drafts, %v", form, len(drafts), err)
		}
		if _, err := Drafts([]byte(full + form.next + form.end)); !errors.Is(err, errTooManyDrafts) {
			t.Errorf("%q over the limit: got %v", form, err)
		}
	}
	// The parser would report the syntax error at the end.
	if _, err := Drafts([]byte("rules:\n" + strings.Repeat("  - a\n", maxListItems+1) + "}")); !errors.Is(err, errTooManyDrafts) {
		t.Errorf("overlong list: got %v, want a refusal before parsing", err)
	}
}

func TestFlowLimit(t *testing.T) {
	// The parser would report the missing bracket.
	for _, start := range []string{"[", "{", "name: a\nstreams: ["} {
		if _, err := Drafts([]byte(start + strings.Repeat("a,", 2*MaxRule+1))); !errors.Is(err, errTooManyDrafts) {
			t.Errorf("%q: got %v, want a refusal before parsing", start, err)
		}
	}
	large := "- {name: a, description: '" + strings.Repeat(",", MaxRule-100) + "'}\n"
	if drafts, err := Drafts([]byte(strings.Repeat(large, 3))); len(drafts) != 3 {
		t.Errorf("large definitions: got %d drafts, %v", len(drafts), err)
	}
}
