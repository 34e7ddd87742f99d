package ui

import (
	"slices"
	"testing"

	"hearth/internal/admin/problem"
	"hearth/relay/console"
)

// An alert repeats only after its problem has cleared.
func TestAlerts(t *testing.T) {
	full := console.Overview{DiskFree: 1000}
	corrupt := console.Overview{DiskFree: 900, Damaged: []console.Damage{{StreamRef: console.StreamRef{Name: "notes"}}}}
	noBackup := console.Overview{BackupFailed: "the share is not mounted"}
	var a alertFilter
	for i, step := range []struct {
		overview console.Overview
		want     []string
	}{
		{full, []string{"Hearth: disk full"}},
		{corrupt, []string{"Hearth: corrupt data"}},
		{corrupt, nil},
		{console.Overview{}, nil},
		{full, []string{"Hearth: disk full"}},
		{noBackup, []string{"Hearth: backup failed"}},
		{noBackup, nil},
		{console.Overview{Warnings: []console.Warning{{Code: console.WarningOffsiteFailed}}}, []string{"Hearth: off-site backup failed"}},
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
