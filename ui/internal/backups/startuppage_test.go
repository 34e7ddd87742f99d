package backups

import (
	"context"
	"slices"
	"testing"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// fakeStartup starts after any remedy but the empty one.
type fakeStartup struct {
	admin.Restorer
	cause    admin.StartupCause
	remedies []admin.Remedy
}

func (s *fakeStartup) Problem() admin.StartupProblem {
	return admin.StartupProblem{Cause: s.cause, Message: "it broke", Folder: "/data", FreePort: 2452}
}

func (s *fakeStartup) Retry(_ context.Context, r admin.Remedy) (bool, error) {
	s.remedies = append(s.remedies, r)
	return r != admin.Remedy{}, nil
}

func TestRemedies(t *testing.T) {
	h := screentest.New(t)
	for _, c := range []struct {
		cause           admin.StartupCause
		button, confirm string
		want            admin.Remedy
	}{
		{admin.CausePort, "Use another port", "", admin.Remedy{Port: 2452}},
		{admin.CauseSettings, "Use default settings…", "Reset", admin.Remedy{ResetSettings: true}},
		{admin.CauseMissingDatabase, "Start empty…", "Start empty", admin.Remedy{StartEmpty: true}},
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
		if !started || !slices.Equal(s.remedies, []admin.Remedy{{}, c.want}) {
			t.Errorf("%s: started = %v after %+v", c.button, started, s.remedies)
		}
	}
}

func TestInvalidPort(t *testing.T) {
	h := screentest.New(t)
	ShowStartupProblem(h.Env, h.Frame, &fakeStartup{cause: admin.CausePort}, nil, nil)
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
