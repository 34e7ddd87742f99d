package ui

import (
	"context"
	"testing"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

var mismatch = &admin.MismatchError{Relay: "v1", Own: "v2"}

const mismatchText = "The relay runs Hearth v1 and this program is v2"

func TestAdministratorWaitsForTheSameVersion(t *testing.T) {
	h, l := screentest.New(t), newFakeLink()
	l.Current.Mismatch = mismatch.Error()
	m, reload := newModes(h, l)
	reload()
	uitest.WantText(t, h.Frame.Content(), mismatchText, "Connected to shelf")

	l.Current.Mismatch = ""
	l.remote = h.Env.Owner
	m.followLink()
	reload()
	uitest.WantNoText(t, h.Frame.Content(), mismatchText)
}

// otherService refuses the operations that the window starts with, while err is set.
type otherService struct {
	admin.Owner
	err error
}

func (s *otherService) Settings(ctx context.Context) (admin.Values, error) {
	values, _ := s.Owner.Settings(ctx)
	return values, s.err
}

func (s *otherService) Protection(ctx context.Context, q admin.ProtectionQuery) (admin.Protection, error) {
	p, _ := s.Owner.Protection(ctx, q)
	return p, s.err
}

func TestWindowOpensBesideAnotherVersion(t *testing.T) {
	h := screentest.New(t)
	service := &otherService{Owner: h.Env.Owner, err: mismatch}
	h.Env.Owner = service
	if _, err := loadSettings(t.Context(), service, newFakeLink()); err != nil {
		t.Fatal(err)
	}

	s := openWindow(t, h, Options{Service: "Restart the service."})
	s.Reload()
	uitest.WantText(t, s.window.content, mismatchText, "1 issue needs attention")
	s.window.showScreen(s.window.automations)
	s.Reload()
	uitest.WantText(t, s.window.content, mismatchText)
	uitest.WantNoText(t, s.window.content, "Loading")

	service.err = nil
	s.Reload()
	uitest.WantNoText(t, s.window.content, mismatchText)
}
