package shell

import (
	"testing"

	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
)

func TestVerifySummary(t *testing.T) {
	notes := admin.StreamRef{Space: "default", Name: "notes"}
	corrupt := []admin.Damage{{StreamRef: notes, Position: 7, Reason: "link mismatch"}}
	for want, test := range map[string]struct {
		v    admin.Verification
		only admin.StreamRef
	}{
		"The verification found corrupt data at position 7.": {admin.Verification{Damaged: corrupt}, notes},
		"1 stream is corrupt and marked in the stream list. Nothing was changed.": {
			v: admin.Verification{Damaged: corrupt, Faults: []string{"SQLite reports corruption: Tree 7 page 460."}},
		},
		`Lost. Offline. Nothing was changed. Choose Repair on Overview to take sound copies from the backups.`: {
			v: admin.Verification{Faults: []string{"Lost.", "Offline."}, BlobFaults: []string{"Lost."}, OutageFault: "Offline."},
		},
		"The database is corrupt. Nothing was changed.": {
			v: admin.Verification{Faults: []string{"The index is wrong."}},
		},
	} {
		if text, color := verifySummary(test.v, test.only); text != want || color == theme.ColorNameSuccess {
			t.Errorf("verifySummary = %q", text)
		}
	}
}
