package format

import (
	"testing"

	"hearth/relay/store"
	"hearth/relay/store/archive"
)

func TestErrorChoosesRemedyByCause(t *testing.T) {
	corrupt := &store.CorruptError{Name: "a", Seq: 7, Reason: "gap"}
	for want, err := range map[string]error{
		`Stream "a" is corrupt at position 7: gap. Choose Repair on Overview.`:                      corrupt,
		`The file is corrupt or not a Hearth archive: b: stream "a" is corrupt at position 7: gap.`: &archive.CorruptError{Reason: "b", Err: corrupt},
		"The write would exceed the quota of the space: raise the quota.":                           &store.QuotaError{Space: "a", Limit: 9},
	} {
		if got := Error(err); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
