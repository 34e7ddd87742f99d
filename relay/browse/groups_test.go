package browse

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"hearth/internal/base/escape"
)

func groupsOf(t *testing.T, field string, contents ...string) *Summary {
	s := &Summary{aggregate: newAggregate(nil, nil)}
	g := newGrouper(field, false)
	for i, content := range contents {
		d := entry(content).document()
		key := groupKey(g.fold(d))
		if err := s.addGroup(Group{Key: key, Count: 1, Newest: uint64(i + 1)}); err != nil {
			t.Fatal(err)
		}
		g.label(s.groups[key], d)
	}
	return s
}

func TestGroups(t *testing.T) {
	contents := []string{
		`{"room":"Room 10"}`, `{"room":"room 2"}`, `{"room":"ROOM 2"}`, `{"at":{"room":"attic"}}`, `{"at":{"room":"x"},"room":"attic"}`,
		`{"room":21.0}`, `{"room":"21"}`, `{"room":"021"}`, `{"room":-3}`, `{"room":""}`, `{"room":null}`, "\xa1\x64room\xfa\x41\xf0\xcc\xcd",
		`{"room":["hall"]}`, `{"room":{"a":1}}`, `{"room":[]}`, "plain text",
		`{"room":"21.00"}`, `{"room":"30.10"}`,
	}
	var got []string
	for _, g := range groupsOf(t, "room", contents...).Groups() {
		got = append(got, fmt.Sprintf("%s|%s|%d|%d", g.Value, g.Term, g.Count, g.Newest))

		found := slices.DeleteFunc(slices.Clone(contents), func(content string) bool { return !searchFinds(t, entry(content), g.Term) })
		if g.Key != NoValue && uint64(len(found)) != g.Count {
			t.Errorf("%s finds %q, but its group has %d", g.Term, found, g.Count)
		}
	}

	want := []string{
		"-3|room=-3|1|9", "21.00|room=21|3|17", `021|room="021"|1|8`, "30.1|room=30.1|1|12", `30.10|room="30.10"|1|18`,
		`""|room=""|1|10`, "attic|room=attic|2|5",
		"null|room=null|1|11", `ROOM 2|room="ROOM 2"|2|3`, `Room 10|room="Room 10"|1|1`, "||4|16",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

func TestLongValuesKeepTheirGroups(t *testing.T) {
	long := `{"m":"` + strings.Repeat("a", 5000)
	groups := groupsOf(t, "m", long+`1"}`, long+`2"}`, long+`1"}`).Groups()
	if len(groups) != 2 || groups[0].Term != "" || len(groups[0].Value) > maxTermValue {
		t.Errorf("got %+v", groups)
	}
}

func TestGroupsHaveALimit(t *testing.T) {
	contents := []string{"no value"}
	for i := range maxGroups {
		contents = append(contents, fmt.Sprintf(`{"id":%d}`, i))
	}
	g := groupsOf(t, "id", contents...)

	if err := g.addGroup(Group{Key: g.Groups()[0].Key, Count: 1, Newest: 3}); err != nil {
		t.Error(err)
	}
	if first := g.Groups()[0]; first.Value != "0" || first.Count != 2 || first.Newest != 3 {
		t.Errorf("got %+v", first)
	}
	if err := g.addGroup(Group{Key: 1, Count: 1}); !errors.Is(err, ErrTooManyValues) {
		t.Errorf("a further value: %v", err)
	}
}

func TestTermOfAFieldFindsItsRecord(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		_, record := drawRecord(t)
		search := rapid.SampledFrom([]string{"", "type=t", "type=", `"ty`, `"type":`}).Draw(t, "search")
		for _, f := range record.Fields() {
			only := AddTerm(search, f.Term("="))
			not := AddTerm(search, f.Term("!="))
			if !searchFinds(t, record, only) || searchFinds(t, record, not) {
				t.Fatalf("%q misses or %q finds %s", only, not, record.Text())
			}
			if only != escape.TerminalLine(only) || AddTerm(only, f.Term("=")) != only {
				t.Fatalf("%q is unsafe, or gets its term twice", only)
			}
		}
	})
}

func TestTermsOfFields(t *testing.T) {
	var got []string
	for _, f := range entry(`{"a b":"x\"\n","n":1.50,"s":[{"id":"k"}],"e":[],"at":"15:30","big":1e400,"small":-0.002}`).Fields() {
		got = append(got, f.Term("="))
	}
	want := []string{`"a b"="x\"\u000a"`, "n=1.5", "s.id=k", "e=[]", "at=15:30", "big=1e400", "small=-0.002"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
