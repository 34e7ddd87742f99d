package problem

import (
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func FuzzParseComputerReport(f *testing.F) {
	id := HashID("a")
	f.Add("code=conflicts&code=corrupt&if_silent=conflicts&mass_change=text")
	f.Add("source=" + id + "&code=mass_change&if_silent=folder_stopped&if_silent=text&mass_change=" + id)
	f.Add("source=" + id + strings.Repeat("&mass_change="+id, MaxMassChanges+1))
	f.Add("source=" + id + "&mass_change=private.jpg")
	f.Add("source=Photos")

	f.Fuzz(func(t *testing.T, text string) {
		query, _ := url.ParseQuery(text) // as in a request
		r, err := ParseComputerReport(query)
		if err != nil {
			return
		}

		for _, code := range slices.Concat(r.Codes, r.IfSilent) {
			if !KindOf(code).On(Computer) {
				t.Errorf("accepted the code %q", code)
			}
		}
		ids := r.Source + strings.Join(r.MassChanges, "")
		if len(ids) > (1+MaxMassChanges)*len(id) || strings.Trim(ids, "0123456789abcdefABCDEF") != "" {
			t.Errorf("accepted the IDs of %+v", r)
		}

		again, err := ParseComputerReport(r.Query())
		if err != nil || !reflect.DeepEqual(again, r) {
			t.Errorf("got %+v, %v after a round trip, want %+v", again, err, r)
		}
	})
}
