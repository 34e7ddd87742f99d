package shell

import (
	"testing"

	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
)

func TestVerifySummary(t *testing.T) {
	notes := console.StreamRef{Space: "default", Name: "notes"}
	corrupt := []console.Damage{{StreamRef: notes, Position: 7, Reason: "link mismatch"}}
	for want, test := range map[string]struct {
		v    console.Verification
		only console.StreamRef
	}{
		"Corrupt at position 7: link mismatch. Choose Repair on Overview.": {console.Verification{Damaged: corrupt}, notes},
		"1 stream is corrupt and marked in the stream list. Nothing was changed. Choose Repair on Overview.": {
			v: console.Verification{Damaged: corrupt},
		},
		`Stream "a" has missing or corrupt blobs: 1. Nothing was changed. Choose Repair on Overview to take sound copies from the backups.`: {
			v: console.Verification{Faults: []string{`Stream "a" has missing or corrupt blobs: 1.`}},
		},
		"The index is wrong. Nothing was changed. Choose Repair on Overview.": {
			v: console.Verification{Faults: []string{"The index is wrong."}},
		},
	} {
		if text, color := verifySummary(test.v, test.only); text != want || color != theme.ColorNameError {
			t.Errorf("verifySummary = %q", text)
		}
	}
}
