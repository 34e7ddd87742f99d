package backups

import (
	"context"
	"slices"
	"testing"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// fakeStartup starts after any remedy but the empty one.
type fakeStartup struct {
	computer.Restorer
	cause    computer.StartupCause
	remedies []computer.Remedy
}

func (s *fakeStartup) Problem() computer.StartupProblem {
	return computer.StartupProblem{Cause: s.cause, Message: "it broke", Folder: "/data", FreePort: 2452}
}

func (s *fakeStartup) Retry(_ context.Context, r computer.Remedy) (bool, error) {
	s.remedies = append(s.remedies, r)
	return r != computer.Remedy{}, nil
}

func TestRemedies(t *testing.T) {
	h := screentest.New(t)
	for _, c := range []struct {
		cause           computer.StartupCause
		button, confirm string
		want            computer.Remedy
	}{
		{computer.CausePort, "Use another port", "", computer.Remedy{Port: 2452}},
		{computer.CauseSettings, "Use default settings…", "Reset", computer.Remedy{ResetSettings: true}},
		{computer.CauseMissingDatabase, "Start empty…", "Start empty", computer.Remedy{StartEmpty: true}},
	} {
		s, started := &fakeStartup{cause: c.cause}, false
		ShowStartupProblem(h.Env, h.Frame, s, func(*Restored) { started = true }, func() {})
		uitest.TapText(t, h.Frame.Content(), "Try again")
		uitest.WantNoText(t, h.Frame.Content(), "Try again")
		h.Drain()
		uitest.WantText(t, h.Frame.Content(), "It broke.", "still cannot start", "Open data folder")
		uitest.TapText(t, h.Frame.Content(), c.button)
		if c.confirm != "" {
			h.TapDialog(c.confirm)
		}
		h.Drain()
		if !started || !slices.Equal(s.remedies, []computer.Remedy{{}, c.want}) {
			t.Errorf("%s: started = %v after %+v", c.button, started, s.remedies)
		}
	}
}

func TestInvalidPort(t *testing.T) {
	h := screentest.New(t)
	ShowStartupProblem(h.Env, h.Frame, &fakeStartup{cause: computer.CausePort}, nil, nil)
	for _, typed := range []string{"", "0", "65536", "-1", "http"} {
		h.Submit(typed)
		uitest.WantText(t, h.Frame.Content(), `Invalid port "`+typed+`"`)
	}
}

func TestOtherCauseOffersRestore(t *testing.T) {
	h := screentest.New(t)
	ShowStartupProblem(h.Env, h.Frame, new(fakeStartup), nil, nil)
	uitest.TapText(t, h.Frame.Content(), "Restore a backup…")
	uitest.WantText(t, h.Dialog(), "Choose recovery file…", "Backup folder…", "Backup file…", "Bucket…")
}
