package automations

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// openHooks shows the tab. It appends the stream and type of each requested rule to rules.
func openHooks(t *testing.T, rules *[]string) (*screentest.Harness, *hookList) {
	h := screentest.New(t)
	v := newHookList(h.Env, func(err error) {
		if err != nil {
			t.Error(err)
		}
	}, func(ref admin.StreamRef, eventType string) { *rules = append(*rules, ref.Name, eventType) })
	h.Show(v.body, v.reload)
	h.Reload()
	return h, v
}

func TestCreateUseAndDeleteHook(t *testing.T) {
	var rules []string
	h, v := openHooks(t, &rules)
	uitest.TapText(t, v.body, "New hook…")
	h.Submit("")
	uitest.WantText(t, h.Dialog(), "must not be empty")
	h.Submit("git")
	h.TapDialog("Copy URL")
	h.TapDialog("Done")
	h.Reload()
	uitest.WantText(t, v.body, "Waiting for the first event")
	uitest.TapText(t, v.body, "Create a rule…")

	send := func(method string) {
		url := "http://localhost" + fyne.CurrentApp().Clipboard().Content()
		r := httptest.NewRequestWithContext(t.Context(), method, url, strings.NewReader(`{"ref":"main"}`))
		r.RemoteAddr = "127.0.0.1:1"
		r.Header.Set("X-GitHub-Event", "push")
		h.Relay.ServeHTTP(httptest.NewRecorder(), r)
		h.Reload()
	}
	send(http.MethodPatch)
	uitest.WantText(t, v.body, "Last request refused", "PATCH")
	send(http.MethodPost)
	uitest.WantText(t, v.body, "Last event: push", "main")
	uitest.WantNoText(t, v.body, "refused")
	uitest.TapText(t, v.body, "Create a rule from this event")
	if got, want := strings.Join(rules, " "), "home git home push"; got != want {
		t.Errorf("got rules for %q, want %q", got, want)
	}

	uitest.TapText(t, v.body, "Delete…")
	h.TapDialog("Delete hook")
	uitest.WantText(t, v.body, "No hooks yet")
}

func TestHookOptions(t *testing.T) {
	h, v := openHooks(t, nil)
	h.Env.Keys = []admin.Key{{Space: "sp"}}
	v.create()
	for _, check := range uitest.FindAll[*widgets.Check](h.Dialog()) {
		check.SetChecked(true)
	}
	entries := uitest.FindAll[*widgets.Entry](h.Dialog())
	for i, text := range strings.Fields("n s t tf th if ih many sp") {
		entries[i].SetText(text + " ")
	}
	h.TapDialog("Create hook")
	uitest.WantText(t, h.Dialog(), "not encrypted", "Invalid rate limit")
	entries[len(entries)-2].SetText("5")
	h.TapDialog("Create hook")
	want := admin.HookSpec{
		Name: "n", Stream: "s", Type: "t", TypeField: "tf", TypeHeader: "th", IDField: "if", IDHeader: "ih", Space: "sp", Rate: 5, AllowHTTP: true,
	}
	if got, err := h.Relay.Owner().ListHooks(t.Context()); err != nil || len(got) != 1 || got[0].HookSpec != want {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
}
