package ui

import (
	"slices"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

// A notification repeats only after its problem has cleared.
func TestProblemNotifications(t *testing.T) {
	full := admin.Overview{DiskFree: 1000}
	corrupt := admin.Overview{DiskFree: 900, Damaged: []admin.Damage{{Name: "notes"}}}
	noBackup := admin.Overview{BackupFailed: "the share is not mounted"}
	var filter notificationFilter
	for i, step := range []struct {
		overview admin.Overview
		want     []string
	}{
		{full, []string{"Hearth: disk full"}},
		{corrupt, []string{"Hearth: corrupt data"}},
		{corrupt, nil},
		{admin.Overview{}, nil},
		{full, []string{"Hearth: disk full"}},
		{noBackup, []string{"Hearth: backup failed"}},
		{noBackup, nil},
		{admin.Overview{Problems: problem.List{problem.New(problem.OffsiteFailed, "", "")}}, []string{"Hearth: off-site backup failed"}},
	} {
		var got []string
		for _, n := range filter.unsent(notificationsOf(problem.Facts{Overview: step.overview}.Problems())) {
			got = append(got, n.title)
			if n.text == "" {
				t.Errorf("notification %q has no text", n.title)
			}
		}
		if !slices.Equal(got, step.want) {
			t.Errorf("step %d: got %q, want %q", i, got, step.want)
		}
	}
}
