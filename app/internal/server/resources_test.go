package server

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
)

// attachedClient returns the owner that an attached window uses.
func attachedClient(t *testing.T, srv *Server) *adminhttp.Client {
	t.Helper()
	c := adminhttp.NewClient(func() (url, token string, err error) { return srv.State().URL, srv.State().Token, nil })
	t.Cleanup(func() { c.Close() })
	return c
}

func changeResources(t *testing.T, c admin.ActionSettings, change admin.ResourceChange) {
	t.Helper()
	if err := c.ChangeResources(t.Context(), change); err != nil {
		t.Fatal(err)
	}
}

// startReceiver returns the URL of a server, and a function that waits for a request body.
func startReceiver(t *testing.T) (url string, wantBody func(part string)) {
	t.Helper()
	bodies := make(chan string, 100)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		bodies <- string(body)
		fmt.Fprint(w, `{"id":"a1","event":"message"}`)
	}))
	t.Cleanup(s.Close)
	return s.URL, func(part string) {
		t.Helper()
		apptest.Eventually(t, part, func() bool { return len(bodies) > 0 && strings.Contains(<-bodies, part) })
	}
}

func TestResourcesApplyImmediately(t *testing.T) {
	t.Parallel()
	c := attachedClient(t, startServer(t, config.File{Port: new(0)}))
	url, wantBody := startReceiver(t)
	for _, host := range []string{"127.0.0.1", "localhost"} {
		address := strings.Replace(url, "http://127.0.0.1", host, 1)
		test := admin.ActionTest{Event: `{"data": {"door": "front"}, "type": "bell"}`, Rule: `{name: r, streams: [house], when: {filter: {kind: on, types: [bell]}},
  scope: {fields: [data.door]}, then: {action: webhook, params: {url: "http://` + address + `", body: "{{type}} {{event.data.door}} {{scope}} {{secret.key}}"}}}`}
		blocked, err := c.BlockedAddresses(t.Context(), test.Rule)
		if err != nil || !slices.Equal(blocked, []string{address}) {
			t.Fatalf("blocked = %v, %v; want %s", blocked, err, address)
		}
		changeResources(t, c, admin.ResourceChange{Allow: blocked, PutSecret: &admin.Secret{Name: "key", Value: "<&>1"}})
		if blocked, err := c.BlockedAddresses(t.Context(), test.Rule); err != nil || len(blocked) > 0 {
			t.Errorf("still blocked: %v, %v", blocked, err)
		}
		if result, err := c.TestAction(t.Context(), test); err != nil || result != "The server returned 200 OK." {
			t.Fatalf("got %q, %v", result, err)
		}
		wantBody(`bell front {"data.door":"front"} <&>1`)
		changeResources(t, c, admin.ResourceChange{Disallow: address})
		if _, err := c.TestAction(t.Context(), test); err == nil || !strings.Contains(err.Error(), "allow "+address) {
			t.Errorf("after removing the address: %v", err)
		}
		changeResources(t, c, admin.ResourceChange{DeleteSecret: "key"})
		_, err = c.TestAction(t.Context(), test)
		if text, ok := errors.AsType[*admin.TextError](err); !ok || text.Mistakes[len(text.Mistakes)-1].Place != "then.params.body" {
			t.Errorf("after deleting the secret: %v", err)
		}
	}
}

func TestResourceChangesPreserveTheFile(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	srv := startServerWith(t, config.ForFolder(folder), config.File{Port: new(0)})
	edited := `{"automations": {"programs": {"light": {"path": "~/light"}}, "secrets": {"typed": "by hand"}}}`
	if err := os.WriteFile(filepath.Join(folder, config.FileName), []byte(edited), 0o600); err != nil {
		t.Fatal(err)
	}
	changeResources(t, srv, admin.ResourceChange{PutSecret: &admin.Secret{Name: "key", Value: "1234"}})
	if srv.ChangeResources(t.Context(), admin.ResourceChange{DeleteSecret: "key", Allow: []string{"no port"}}) == nil {
		t.Error("an invalid address was accepted")
	}
	if saved := readSaved(t, srv).Automations; len(saved.Secrets) != 2 || len(saved.Programs) != 1 {
		t.Errorf("saved %+v", saved.Settings)
	}
	if live := srv.settings.Saved.Automations; live.Secrets["key"] != "1234" || len(live.Programs) != 0 {
		t.Errorf("applied %+v", live.Settings)
	}
}

func TestChannelSecretsAndBackups(t *testing.T) {
	t.Parallel()
	c := attachedClient(t, startServer(t, config.File{Port: new(0)}))
	url, wantBody := startReceiver(t)
	changeResources(t, c, admin.ResourceChange{
		PutSecret:  &admin.Secret{Name: "key", Value: "hidden1"},
		PutChannel: &admin.ChannelRequest{Name: "phone", Type: "ntfy", URL: url + "/hidden2", Token: "hidden3", Problems: true},
	})
	if r, err := c.Resources(t.Context()); err != nil || fmt.Sprint(r) != "{[] [key] [{phone ntfy "+url+" true }]}" {
		t.Errorf("got %v, %v", r, err)
	}
	backups, restored := t.TempDir(), t.TempDir()
	if _, err := c.Change(t.Context(), admin.Change{BackupFolder: &backups}); err != nil {
		t.Fatal(err)
	}
	made, err := c.BackUp(t.Context(), "", func(_, _ uint64) {})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := (relay.Restore{File: filepath.Join(backups, made.Name)}).Run(t.Context(), restored); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(restored, config.FileName))
	if err != nil || bytes.Contains(text, []byte("hidden")) {
		t.Fatalf("restored %s, %v", text, err)
	}
	if file, err := config.ParseFile(text); err != nil || !strings.Contains(file.Automations.Resources().Channels[0].Warning, "unencrypted backups omit it") {
		t.Errorf("no warning for %s: %v", text, err)
	}

	if err := os.RemoveAll(backups); err != nil {
		t.Fatal(err)
	}
	if _, err := c.BackUp(t.Context(), "", func(_, _ uint64) {}); err == nil {
		t.Fatal("the backup did not fail")
	}
	wantBody(`backup failed","topic":"hidden2"`)
}

func TestNtfyReceivesMessages(t *testing.T) {
	ntfy := apptest.StartNtfy(t)
	c := attachedClient(t, startServer(t, config.File{Port: new(0)}))
	channel := admin.ChannelRequest{Name: "phone", Type: "ntfy", URL: ntfy.URL + "/house"}
	if err := c.TestChannel(t.Context(), channel); err != nil {
		t.Fatal(err)
	}
	changeResources(t, c, admin.ResourceChange{PutChannel: &channel})
	const rule = `{name: r, streams: [house], when: {filter: {kind: on, types: [bell]}},
  then: {action: notify, params: {title: "{{event.text}}", text: "{{event.text}}", channels: [phone]}}}`
	want := []apptest.NtfyMessage{{Title: "Test from Hearth", Message: "This channel works."}}
	for text, message := range map[string]apptest.NtfyMessage{
		"Tür 🚪\n温度 <&>":           {Title: "Tür 🚪 温度 <&>", Message: "Tür 🚪\n温度 <&>"},
		strings.Repeat(`"`, 9000): {Title: strings.Repeat(`"`, 250) + "…", Message: strings.Repeat(`"`, 1746) + "\n[…]\n" + strings.Repeat(`"`, 1746)},
		strings.Repeat(`<`, 9000): {Title: strings.Repeat(`<`, 250) + "…", Message: strings.Repeat(`<`, 1746) + "\n[…]\n" + strings.Repeat(`<`, 1746)},
	} {
		if _, err := c.TestAction(t.Context(), admin.ActionTest{Rule: rule, Event: fmt.Sprintf(`{"type":"bell","text":%q}`, text)}); err != nil {
			t.Fatal(err)
		}
		want = append(want, message)
	}
	if got := ntfy.Messages(t, "house"); !slices.Equal(got, want) {
		t.Errorf("got %.100v, want %.100v", got, want)
	}
}
