package overview

import (
	"testing"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

func TestFailedBackupHidesOnlyWhatItCovers(t *testing.T) {
	for _, c := range []struct {
		protection admin.Protection
		issues     int
	}{
		{admin.Protection{State: admin.ProtectionFailed}, 1},
		{admin.Protection{State: admin.ProtectionIncomplete}, 1},
		{admin.Protection{State: admin.ProtectionIncomplete, Loss: true}, 2},
		{admin.Protection{State: admin.ProtectionKeyPending}, 2},
	} {
		h := problem.Facts{Protection: &c.protection}
		h.Overview.BackupFailed = "the disk is full"
		if got := h.Problems(); len(got) != c.issues {
			t.Errorf("%+v: got %+v, want %d issues", c.protection, got, c.issues)
		}
	}
}
