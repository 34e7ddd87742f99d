package browse

import (
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// drawLawRecord returns an object, and a record of it or a text. Some strings look like terms.
func drawLawRecord(t *rapid.T) (map[string]any, Record) {
	texts := rapid.SampledFrom([]string{"set v=1 failed", "z!=1 z=1", `got {"v": [1]}`, "v=[1]", "\x1b[31mset\x1b[0m", "2027-01-01"})
	object := drawObject(t, 2)
	object["type"] = "t"
	object[rapid.SampledFrom([]string{"m", "v"}).Draw(t, "name")] = rapid.SampledFrom([]any{
		texts.Draw(t, "text"), []any{}, map[string]any{}, map[string]any{"m": texts.Draw(t, "nested")}, []any{map[string]any{"v": []any{}}},
	}).Draw(t, "extra")

	if rapid.IntRange(0, 9).Draw(t, "plain") == 0 {
		return nil, entry(texts.Draw(t, "entry"))
	}
	return object, drawEncoding(t, object)
}

var (
	lawNames  = rapid.SampledFrom([]string{"v", "z", "ü", "m", "v.z", "type"})
	lawValues = rapid.SampledFrom([]string{"1", "10", "ü", `"z z"`, `""`, "true", "null", "t", "[]", "{}", "[1]", "(1)", "2027-01-01"})
)

func drawCompleteTerm(t *rapid.T) string {
	name := lawNames.Draw(t, "name")
	value := lawValues.Draw(t, "value")
	member := `"` + name + `": ` + value
	return rapid.SampledFrom([]string{
		name + "=" + value, name + "!=" + value, name + " = " + value, name + ">=1", name + "<2027-01-02",
		member, member + ",", "{" + member + "}", `"v": {` + member + "},", `"` + name + `": [1, "ü"]`, `"v": [{` + member + "}]",
		name, "set", "failed", "set,", "31m", `\u001b`, "1", `"z z"`, `"set v=1"`, `"seq": 190`, "seq",
	}).Draw(t, "term")
}

func TestTermsHoldEachByItselfInAnyOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		_, record := drawLawRecord(t)

		// Random terms would hardly ever all hold.
		var holding, failing []string
		for range 30 {
			term := drawCompleteTerm(t)
			if searchFinds(t, record, term) {
				holding = append(holding, term)
			} else {
				failing = append(failing, term)
			}
		}

		for i := range len(failing) + 3 {
			terms := rapid.Permutation(holding).Draw(t, "holding")
			terms = terms[:min(len(terms), 1+i%4)]
			if i < len(failing) {
				terms = rapid.Permutation(append(terms, failing[i])).Draw(t, "order")
			}

			for _, search := range []string{strings.Join(terms, " "), JoinSearches(terms)} {
				if got := searchFinds(t, record, search); got != (i >= len(failing)) {
					t.Fatalf("%q in %s: got %v", search, record.Text(), got)
				}
			}
		}
	})
}

func TestEqualAndUnequalExcludeEachOther(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		object, record := drawLawRecord(t)
		for name := range object {
			for range 10 {
				value := lawValues.Draw(t, "value")
				if searchFinds(t, record, name+"="+value) == searchFinds(t, record, name+"!="+value) {
					t.Fatalf("%s matches both or neither of %s=%s and its opposite", record.Text(), name, value)
				}
			}
		}
	})
}

func TestJoinedSearchesAreParsedByThemselves(t *testing.T) {
	record := entry(`{"room":"attic","celsius":31,"box":{"id":2},"id":1}`)
	for _, first := range []string{"room=", `"room": "att`, `"box": {`, `"att`, " "} {
		if !searchFinds(t, record, JoinSearches([]string{first, `celsius>30 room="attic" "id": 1`})) {
			t.Errorf("%q changes the next search", first)
		}
	}
}
