package ui

import (
	"slices"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

// An alert repeats only after its problem has cleared.
func TestAlerts(t *testing.T) {
	full := admin.Overview{DiskFree: 1000}
	corrupt := admin.Overview{DiskFree: 900, Damaged: []admin.Damage{{Name: "notes"}}}
	noBackup := admin.Overview{BackupFailed: "the share is not mounted"}
	var a alertFilter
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
		for _, alert := range a.unsent(alertsOf(problem.Facts{Overview: step.overview}.Problems())) {
			got = append(got, alert.title)
			if alert.text == "" {
				t.Errorf("alert %q has no text", alert.title)
			}
		}
		if !slices.Equal(got, step.want) {
			t.Errorf("step %d: got %q, want %q", i, got, step.want)
		}
	}
}
