package adminservice

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

func healthyReport(source int) problem.ComputerReport {
	return problem.ComputerReport{Source: problem.HashID(source), IfSilent: []admin.ProblemCode{problem.FolderStopped}}
}

func mustNote(t *testing.T, r *reportedProblems, report problem.ComputerReport) {
	t.Helper()
	if err := r.note(report); err != nil {
		t.Fatal(err)
	}
}

func wantReported(t *testing.T, r *reportedProblems, want ...admin.ProblemCode) {
	t.Helper()
	got, _ := r.current()
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRestartNeitherBeginsNorEndsSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := loadReports(t.TempDir())
		mustNote(t, r, healthyReport(1))
		time.Sleep(time.Hour) // the computer is off

		r = loadReports(r.dir)
		time.Sleep(reportLifetime - time.Second)
		wantReported(t, r)
		time.Sleep(time.Second)
		wantReported(t, r, problem.FolderStopped)

		r = loadReports(r.dir)
		wantReported(t, r, problem.FolderStopped)
		mustNote(t, r, problem.ComputerReport{Source: problem.HashID(1)}) // the folder is paused
		r = loadReports(r.dir)
		time.Sleep(time.Hour)
		wantReported(t, r)
	})
}

func TestOnlyLastingProblemsOutliveReports(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := loadReports(t.TempDir())
		mustNote(t, r, problem.ComputerReport{
			Source: problem.HashID(1), Codes: []admin.ProblemCode{problem.FilesFailed, problem.MassChange, problem.Conflicts}, IfSilent: []admin.ProblemCode{problem.Conflicts},
		})
		wantReported(t, r, problem.FilesFailed, problem.MassChange, problem.Conflicts)

		time.Sleep(reportLifetime)
		wantReported(t, r, problem.Conflicts)
	})
}

func TestDismissalKeepsRunningSyncsAndMakesRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := loadReports(t.TempDir())
		for source := range maxSources {
			mustNote(t, r, healthyReport(source))
		}
		if r.note(healthyReport(maxSources)) == nil {
			t.Error("accepted too many sources")
		}

		time.Sleep(reportLifetime)
		mustNote(t, r, healthyReport(0))
		r.dismissStopped()
		r = loadReports(r.dir)
		wantReported(t, r)

		time.Sleep(reportLifetime)
		wantReported(t, r, problem.FolderStopped)
		mustNote(t, r, healthyReport(maxSources))
	})
}
