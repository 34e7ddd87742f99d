package rulescmd

import (
	"strings"
	"testing"

	"hearth/relay/automation/rules"
)

func TestListNamesEarlierDefaults(t *testing.T) {
	rule, err := rules.Parse([]byte(`{"name":"pump","streams":["house"],"safe_to_repeat":false,"enabled":false,"then":{"action":"webhook"},
		"when":{"filter":{"kind":"on","types":["leak"]},"pattern":{"kind":"state","is":{"kind":"where","field":"s","op":"eq","value":"on"}}}}`))
	if err != nil {
		t.Fatal(err)
	}

	for stream, want := range map[string]bool{"house": true, "garden": false} {
		var out strings.Builder
		printEarlierDefaults(&out, []rules.Rule{rule}, []string{stream})
		for _, note := range []string{"pump: safe_to_repeat: false does not hold", `pump: a report of "unavailable" or "unknown" ends its state`} {
			if strings.Contains(out.String(), note) != want {
				t.Errorf("in %s: got %q; want %q: %t", stream, &out, note, want)
			}
		}
	}
}
