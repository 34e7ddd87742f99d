package compat

import (
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"
)

// variable matches the paths of values that are compared by type only: sentences for
// people and values that differ between two processes.
var variable = regexp.MustCompile(`\.(told|message|error|quiet|trouble|backed_up|disk_used|took_ns|started|checked|pid|urls\[0\]|(backup_)?folder(\.value)?|\w*free\w*|\w+_bytes)$` +
	`|^(/admin/)?backup.*\.(name|file|path|made|bytes|last)$` +
	`|^rules test.*\.(summary\[\d+\]|test)$`)

// sentences matches the paths of lists of sentences for people, which may grow.
var sentences = regexp.MustCompile(`^rules test.*\.summary$`)

// compareJSON checks that a sequence of JSON values contains everything that the release
// printed. Objects may have gained members. The members named in varying are compared by
// type only.
func compareJSON(t *testing.T, name, released, current string, varying ...string) {
	t.Helper()
	decode := func(text string) (values []any) {
		for d := json.NewDecoder(strings.NewReader(text)); d.More(); {
			var value any
			check(t, d.Decode(&value))
			values = append(values, value)
		}
		return values
	}
	compareValue(t, name, decode(released), decode(current), varying)
}

func compareValue(t *testing.T, path string, want, got any, varying []string) {
	t.Helper()
	if _, isList := want.([]any); isList && got == nil && strings.HasPrefix(path, "/admin/") {
		got = []any{} // the owner's routes may send an empty list as null
	}
	if reflect.TypeOf(got) != reflect.TypeOf(want) {
		t.Errorf("%s = %#v, want %#v", path, got, want)
		return
	}
	switch want := want.(type) {
	case map[string]any:
		for key, value := range want {
			member, ok := got.(map[string]any)[key]
			if !ok {
				t.Errorf("%s.%s is missing", path, key)
				continue
			}
			if slices.Contains(varying, key) && reflect.TypeOf(member) == reflect.TypeOf(value) {
				continue
			}
			compareValue(t, path+"."+key, value, member, varying)
		}
	case []any:
		list := got.([]any)
		if sentences.MatchString(path) {
			list = list[:min(len(list), len(want))]
		}
		if len(list) != len(want) {
			t.Errorf("%s = %v, want %v", path, list, want)
			return
		}
		for i := range want {
			compareValue(t, fmt.Sprintf("%s[%d]", path, i), want[i], list[i], varying)
		}
	default:
		if got != want && !variable.MatchString(path) {
			t.Errorf("%s = %#v, want %#v", path, got, want)
		}
	}
}

// compareCBOR checks that a CBOR map has every field of the release's map, with the same value.
func compareCBOR(t *testing.T, name, released, current string) {
	t.Helper()
	var want, got map[int]any
	check(t, cbor.Unmarshal([]byte(released), &want))
	check(t, cbor.Unmarshal([]byte(current), &got))

	for key := range want {
		if !reflect.DeepEqual(got[key], want[key]) {
			t.Errorf("%s: field %d = %v, want %v", name, key, got[key], want[key])
		}
	}
}

// wantMembers checks that a JSON value has every member that the release printed, with any value
// of the same type.
func wantMembers(t *testing.T, name, released, current string) {
	t.Helper()
	got := memberTypes(t, current)
	for member := range memberTypes(t, released) {
		if !got[member] {
			t.Errorf("%s lost %s", name, member)
		}
	}
}

// memberTypes returns the set of paths in a JSON value, each with its type. It ignores
// the order and length of lists.
func memberTypes(t *testing.T, text string) map[string]bool {
	t.Helper()
	var root any
	check(t, json.Unmarshal([]byte(text), &root))

	members := map[string]bool{}
	var walk func(path string, value any)
	walk = func(path string, value any) {
		members[fmt.Sprintf("%s (%T)", path, value)] = true
		switch value := value.(type) {
		case map[string]any:
			for key, member := range value {
				walk(path+"."+key, member)
			}
		case []any:
			for _, element := range value {
				walk(path+"[]", element)
			}
		}
	}
	walk("", root)
	return members
}
