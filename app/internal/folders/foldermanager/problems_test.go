package foldermanager

import (
	"errors"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/server"
	"hearth/internal/base/cause"
	"hearth/internal/data/appstate"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
	"hearth/relay/client"
)

func TestStoppedFolderKeepsItsLosses(t *testing.T) {
	t.Parallel()
	state := t.TempDir()
	RecordStatus(state, "Photos", foldersync.Status{Phase: foldersync.Idle, Dropped: "a.jpg", MassChanges: make([]computer.MassChange, 1)})

	for _, dropped := range []string{"", "a.jpg", ""} {
		RecordStatus(state, "Photos", foldersync.Status{Phase: foldersync.Retrying, Err: foldersync.ErrMissing, Dropped: dropped})
		if got := savedProblems(state); len(got) != 3 || !got.Has(problem.FilesDropped) || !got.Has(problem.MassChange) {
			t.Fatalf("got %v, want the failure and both losses", got)
		}
	}

	RecordStatus(state, "Photos", foldersync.Status{Phase: foldersync.Idle})
	if got := savedProblems(state); len(got) > 0 {
		t.Errorf("got %v after the cure", got)
	}
}

func TestProblemsReachRelayOfAnotherDataFolder(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Close()

	report := func() problem.ComputerReport {
		return problem.ComputerReport{Codes: []admin.ProblemCode{problem.PhoneRefused}}
	}
	reaches := func(srv *server.Server) bool {
		localrelay.NewReporter(f.data, report).Send(t.Context())
		o, err := srv.Overview(t.Context())
		check(t, err)
		return slices.Contains(o.Problems, problem.Summary(problem.PhoneRefused))
	}
	if reaches(f.server) {
		t.Error("the data folder's own relay got a report, which would outlast the cure")
	}

	service, data := startRelay(t)
	run, err := attach.ReadRunFile(data)
	check(t, err)
	check(t, appstate.WriteJSON(foldersync.StateDir(f.data, f.dir), localrelay.RelayFile, client.Relay{URL: run.URL, AccessKey: run.Token}))
	if !reaches(service) {
		t.Error("the service got no report")
	}

	f.restart()
	check(t, f.Remove(t.Context(), f.dir))
	f.Close()
	if reaches(service) {
		t.Error("the service keeps the report after its last folder was removed")
	}
}

func TestOnlyRepeatedOutageIsFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		state := t.TempDir()
		failAfter := func(delay time.Duration, want bool) {
			t.Helper()
			time.Sleep(delay)
			RecordOutage(state, "Photos", client.ErrUnavailable)
			if got := savedProblems(state); got.Has(problem.FolderStopped) != want {
				t.Errorf("got %v, want a failure: %t", got, want)
			}
		}

		failAfter(0, false)
		failAfter(time.Minute, false)
		failAfter(time.Hour, true)
		RecordStatus(state, "Photos", foldersync.Status{Phase: foldersync.Idle})
		failAfter(24*time.Hour, false)
	})
}

func TestExpiredMassChangeIsNotRevived(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		state := t.TempDir()
		status := foldersync.Status{Phase: foldersync.Idle, MassChanges: []computer.MassChange{{Number: 1}}}
		RecordStatus(state, "Photos", status)
		time.Sleep(massChangeAge)

		RecordFailure(state, "Photos", foldersync.Status{Err: foldersync.ErrMissing})
		recordPause(state)
		status.MassChanges = append(status.MassChanges, computer.MassChange{Number: 2})
		RecordStatus(state, "Photos", status)

		want := problem.List{problem.OfMassChange(computer.Folder{Dir: "Photos"}, status.MassChanges[1])}
		if got := savedProblems(state); !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}

func TestPausingOrQuittingWindowIsNoProblem(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	state := foldersync.StateDir(f.data, f.dir)
	want := func(codes, ifSilent []admin.ProblemCode) {
		t.Helper()
		if got := newReport(f.data); !slices.Equal(got.Codes, codes) || !slices.Equal(slices.Compact(got.IfSilent), ifSilent) {
			t.Errorf("got %+v, want %q, and %q if silent", got, codes, ifSilent)
		}
	}
	stopped := []admin.ProblemCode{problem.FolderStopped}

	ExpectSync(state) // the worker stands in for "hearth sync --all"
	want(nil, stopped)
	f.Close()
	want(stopped, stopped)

	f.restart()
	f.waitFor(computer.FolderUpToDate)
	f.Close()
	want(nil, nil)

	// "hearth sync --all" notices a pause only after some seconds.
	f.restart()
	check(t, f.Pause(f.dir))
	ExpectSync(state)
	RecordFailure(state, f.dir, foldersync.Status{Err: foldersync.ErrMissing})
	want(nil, nil)
}

func TestFolderThatNeedsSpaceGetsNoAdviceToStartOver(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	check(t, f.Pause(f.dir))
	for err, want := range map[error]bool{
		client.ErrQuota: false,
		errors.Join(foldersync.ErrState, foldersync.ErrDataFull): false,
		errors.Join(foldersync.ErrState, syscall.ENOSPC):         false,
		foldersync.ErrState: true,
	} {
		folder := f.folders[0]
		folder.report(foldersync.Status{Phase: foldersync.Retrying, Err: err})
		saved := savedProblems(folder.stateDir)[0]
		shown := problem.OfFolder(folder.snapshot())[0]
		if strings.Contains(saved.Hint, "--forget") != want || shown.Hint != saved.Hint {
			t.Errorf("%v: got the hints %q and %q", err, saved.Hint, shown.Hint)
		}
		if strings.Contains(shown.Advice, "start over") != want {
			t.Errorf("%v: got the advice %q", err, shown.Advice)
		}
	}
}

func TestProxyLimitGetsNoAdviceToForget(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	check(t, f.Pause(f.dir))

	folder := f.folders[0]
	folder.report(foldersync.Status{Phase: foldersync.Retrying, Err: cause.With(cause.ProxyLimit, errors.New("too large"))})
	for _, p := range []admin.Problem{savedProblems(folder.stateDir)[0], problem.OfFolder(folder.snapshot())[0]} {
		if strings.Contains(p.Hint, "--forget") || !strings.Contains(p.Hint, "proxy") {
			t.Errorf("got the hint %q", p.Hint)
		}
	}
}
