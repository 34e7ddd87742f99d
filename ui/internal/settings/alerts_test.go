package settings

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// alertsFixture shows the tab for a relay whose settings are kept in memory.
type alertsFixture struct {
	*screentest.Harness
	*screentest.ActionSettings
	tab *alertsPage
}

func newAlertsFixture(t *testing.T) *alertsFixture {
	t.Helper()
	h := screentest.New(t)
	f := &alertsFixture{Harness: h, ActionSettings: h.Actions}
	f.tab = newAlertsPage(h.Env, h.Frame)
	h.Show(f.tab.content, func() { f.tab.show(f.Saved.Resources()) })
	return f
}

func (f *alertsFixture) tap(label string) {
	f.Reload()
	uitest.TapText(f.T, f.tab.content, label)
	f.Drain()
}

// enter fills the dialog's first text fields and taps a button.
func (f *alertsFixture) enter(button string, texts ...string) {
	for i, text := range texts {
		uitest.FindAll[*widgets.Entry](f.Dialog())[i].SetText(text)
	}
	f.TapDialog(button)
	f.Reload()
}

func TestChannel(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Gotify-Key") != "hidden" {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		w.Write([]byte(`{"id":1}`))
	}))
	defer server.Close()
	f := newAlertsFixture(t)
	f.tap("Other channel…")
	f.enter("Save", "phone", server.URL)
	uitest.WantText(t, f.Dialog(), "Enter the topic")
	uitest.FindAll[*widgets.DropDown](f.Dialog())[0].SetSelected("Gotify")
	f.enter("Send test", "phone", server.URL, "wrong")
	uitest.WantText(t, f.Dialog(), "401 Unauthorized")
	f.enter("Save", "phone", server.URL, "hidden")

	f.tap("Edit…")
	uitest.FindAll[*widgets.Check](f.Dialog())[0].SetChecked(true)
	f.enter("Save")
	f.tap("Send test")
	uitest.WantText(t, f.tab.content, "Test sent.", "Gotify at "+server.URL, "own problems")

	f.tap("Other channel…")
	f.enter("Save", " phone", server.URL, "topic")
	uitest.WantText(t, f.Dialog(), "already in use")
	f.enter("Cancel")
	f.tap("Remove…")
	f.enter("Remove")
	uitest.WantNoText(t, f.tab.content, server.URL)
}

func TestAddressesAndSecrets(t *testing.T) {
	f := newAlertsFixture(t)
	f.tap("Add address…")
	f.enter("Save", "http://nas.local/hook")
	f.tap("Add secret…")
	f.enter("Save", "my key", "first")
	uitest.WantText(t, f.Dialog(), "The name must be")
	f.enter("Save", "key")
	f.tap("Replace…")
	f.enter("Save", "second ")
	uitest.WantText(t, f.tab.content, "nas.local:80", "{{secret.key}}")
	if got := f.Saved.Secrets["key"]; got != "second" {
		t.Errorf("secret = %q", got)
	}
	for range 2 {
		f.tap("Remove…")
		f.enter("Remove")
	}
	if len(f.Saved.Secrets)+len(f.Saved.Webhooks) > 0 {
		t.Errorf("not removed: %+v", f.Saved)
	}
}

func TestBucketKeyIsNotOfferedToRules(t *testing.T) {
	f := newAlertsFixture(t)
	f.Saved.Secrets = map[string]string{"offsite_secret": "a", "token": "b"}
	f.Reload()
	uitest.WantText(t, f.tab.content, "{{secret.token}}")
	uitest.WantNoText(t, f.tab.content, "offsite")
}
