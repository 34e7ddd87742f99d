package localuser

import (
	"os/user"
	"slices"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestValidate(t *testing.T) {
	for want, lists := range map[string][][]string{
		"":                   {nil, {"pi", "1001", "@sudo", "*", `PC\Test User`, "S-1-5-19"}},
		"invalid local user": {{""}, {"@"}, {"@*"}, {"pi*"}, {"pi,guest"}, {"1000:1000"}, {"pi\x00"}},
		"longer than 256":    {{strings.Repeat("a", maxEntryBytes+1)}},
		"more than 64":       {slices.Repeat([]string{"pi"}, maxEntries+1)},
	} {
		for _, list := range lists {
			_, err := New(list)
			if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%.40q: got %v, want %q", list, err, want)
			}
		}
	}
}

func TestAdmits(t *testing.T) {
	needtest.Platform(t, "linux")
	other, err := user.Lookup("daemon")
	if err != nil {
		needtest.Missing(t, "needs the user daemon: %v", err)
	}
	group, err := user.LookupGroupId(other.Gid)
	check(t, err)

	for entry, want := range map[string]bool{
		other.Username: true, other.Uid: true, "@" + group.Name: true,
		"root": false, "@root": false, "4242": false, "missing": false, "@missing": false,
	} {
		p := Policy{entries: []string{"@missing", entry}, self: "1000"}
		if p.admits(other.Uid) != want {
			t.Errorf("%q admits %s: %t", entry, other.Username, !want)
		}
		if !p.admits("1000") || !p.admits("0") || p.admits("1001") {
			t.Errorf("%q has changed the access of other accounts", entry)
		}
	}
}

func TestWithoutLookup(t *testing.T) {
	r := requestFrom(closedConn(t))

	blind := Policy{blind: true}
	if err := blind.Check(r); err != nil || !blind.Unenforced() {
		t.Errorf("got %v, and Unenforced is %t", err, blind.Unenforced())
	}
	chosen := Policy{blind: true, entries: []string{everyone}}
	if chosen.Unenforced() {
		t.Error("a list that admits everyone is unenforced")
	}
}
