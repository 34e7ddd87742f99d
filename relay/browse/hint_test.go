package browse

import (
	"strings"
	"testing"
)

func TestHints(t *testing.T) {
	for search, want := range map[string]string{
		"celsius>21,5": `"21,5" is not a number`, "a battery <= 10%": `"10%" is not a number`, "due<2027-13-01": "2027-01-31",
		"room=attic AND celsius>14": "Leave out AND,", "a=1 OR a=2": "no alternatives", "x -attic": "as in room!=attic.",
		"NOT room=attic": "write room!=attic.", "room:attic": "room:attic is meant to test a field, write room=attic.", "celsius:>30": "write celsius>30.",
		".room=attic": "write room=attic.", "room='attic'": `write room="attic".`, "room=“bedroom 1” a": `write room="bedroom 1".`,
		"room=bedroom 1 a>2": `write room="bedroom 1".`, "celsius=>30": "write celsius>=30.", "a <> b": "write a!=b.", "a=x|y": "no alternatives",
		"c=14,5": "write c=14.5.", "at=2027-01-31": "write at>=2027-01-31 at<=2027-01-31 ", "at>2027-01-31 18:00": "write at>2027-01-31T18:00.",
		"\"v\": \"a b\",\n  \"state\": \"idle\"": `If "state": "idle" is from a nested object`,
		"tags=[a, b]":                            "as in tags=a.", "room=att*": "the word att.", JoinSearches([]string{"a=1", "b:2"}): "write b=2.",

		"celsius>21.5, a": "", "celsius>": "", "a=b": "", `"a>b"`: "", "a -> b <c>": "", "due<2027-01-01": "", `"salt AND pepper"`: "",
		"15:30 -5 http://nas fe80::1 aa:bb:cc": "", `"a": 1, "b": 2}`: "",
		`"a": 1, "b": 2,`: "", `"room": "attic"`: "", "tags=[]": "", "room=attic celsius>30": "", JoinSearches([]string{"a=b", "c"}): "",
	} {
		if got := SearchHint(search); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("the hint for %q is %q", search, got)
		}
	}
	for search, want := range map[string]bool{`tags!=["a"]`: true, "at>2027-01-31 18:00": true, "a>1x": true, "room:attic a<2027-01-01": false} {
		if got := SearchWarning(search); (got != "") != want {
			t.Errorf("the warning for %q is %q", search, got)
		}
	}
	for text, want := range map[string]bool{`{"a" : 1}`: true, `"a" b: 1`: false, "a=1": false} {
		if HasQuotedName(text) != want {
			t.Errorf("HasQuotedName(%q) is %v", text, !want)
		}
	}
}

func TestAdvisedSearchesMatchFieldsAndPairs(t *testing.T) {
	const text = `status=500 at=2027-01-31T18:00 room=attic`
	const fields = `{"status":500,"at":"2027-01-31T18:00","room":"attic"}`

	for search, advised := range map[string]string{
		"-status":       "room!=status",
		"NOT status":    "room!=status",
		"-status=200":   "status!=200",
		"status<>200":   "status!=200",
		"status:>400":   "status>400",
		"status=>400":   "status>=400",
		".status>400":   "status>400",
		"at=2027-01-31": "at>=2027-01-31 at<=2027-01-31",
		".status=500":   "status=500",
		"status:500":    "status=500",
		"stat*":         "stat",
	} {
		m, err := newMatcher("", advised)
		if err != nil || !m.matchEntry([]byte(fields)) || !m.matchEntry([]byte(text)) {
			t.Fatalf("%q does not match: %v", advised, err)
		}

		if hint := SearchHint(search); !strings.Contains(hint, advised) {
			t.Errorf("the hint for %q is %q, want %q in it", search, hint, advised)
		}
	}
}
