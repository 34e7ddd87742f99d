package windowtest

import (
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/testhook"
	"hearth/relay"
	"hearth/relay/console"
)

// An encrypted stream is unlocked, searched and saved in a window that is attached to a service.
func TestBrowseEncryptedStream(t *testing.T) {
	t.Parallel()
	const passphrase = "correct horse battery staple"
	network, _ := apptest.NewNamespaces(t)
	d := newDesktop(t, network)
	_, waitForOutput := d.Start("serve")
	waitForOutput("listening on")

	file := filepath.Join(d.home, "passphrase")
	if err := os.WriteFile(file, []byte(passphrase), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, note := range []string{"water the plants", "book the dentist"} {
		d.Run(0, "", "append", "notes", note, "--passphrase-file", file)
	}

	d.open()
	d.waitForText("Running as a service")
	d.press("ctrl+2")
	d.click("Unlock")
	d.waitForText("Enter the passphrase")
	d.typeText(passphrase)
	d.press("Return")
	d.waitForText("book the dentist")

	d.press("ctrl+g", "2", "Return")
	d.waitForText("Stored")
	d.press("Escape", "ctrl+f")
	d.typeText("PLANTS water")
	d.click("Save matches")
	d.press("Down", "Return")
	d.waitForText("decrypted")
	d.press("Return")
	d.waitForText("Saved")

	saved, err := os.ReadFile(filepath.Join(d.home, "notes.csv"))
	if !strings.Contains(string(saved), "water the plants") || strings.Contains(string(saved), "dentist") {
		t.Errorf("saved %q, %v", saved, err)
	}

	d.press("Escape")
	d.click("Lock")
	d.waitForText("Unlock")
}

// The search, the period, the chart, the groups and "Go to" of docs/relay/browsing.md work. The test sets the
// clock, so it does not run in parallel.
func TestBrowsingGuide(t *testing.T) {
	network, _ := apptest.NewNamespaces(t)
	r := newReader(t, network, "relay/browsing.md")
	publishWeek(r)
	r.open("--name", "Hearth at home")
	r.waitForText("Last backup")
	for i, stream := range []string{"meter", "notes", "recipes", "shopping"} {
		for range 7 - i {
			r.Run(0, "", "append", stream, "hello")
		}
	}

	r.Run(0, "", "backup", "--every", "1d", apptest.OtherDisk(t))

	r.press("ctrl+2")
	r.waitForText("cellar")
	r.press("ctrl+f")
	r.typeText("celsius>10")
	r.waitForText("Save matches")
	r.press("Tab", "Tab", "space", "Down", "Down", "Down", "Down", "Down", "Return")
	r.waitForText("Since")
	r.press("Tab", "Tab", "Tab", "Tab", "space", "Down", "Down", "Return")
	r.choose("Draw one line per room")
	r.waitForText("values of room")
	r.picture("browse.png", "kitchen")

	r.press("ctrl+g")
	r.typeText("yesterday 15:00")
	r.press("Return")
	r.waitForText("Envelope")
	r.press("ctrl+c")
	r.waitForClipboard(`"room":"attic"`)
	r.press("shift+F10")
	r.choose("Not this value")
	r.waitForText("room: attic")
	r.press("Down", "Down", "Return")
	r.press("ctrl+f", "ctrl+a", "ctrl+c")
	r.waitForClipboard("celsius>10 room!=attic")

	r.choose("Clear")
	r.waitForText("cellar")
}

// publishWeek fills the stream "house" with the temperatures of the last seven days.
func publishWeek(r reader) {
	const week = 7 * 24 * time.Hour
	testhook.ClockOffset.Store(int64(-week))
	defer testhook.ClockOffset.Store(0)

	ctx := r.t.Context()
	hearth, err := relay.Open(ctx, r.Folder, relay.Options{})
	r.check(err)
	defer func() { r.check(hearth.Shutdown(ctx)) }()
	key, err := hearth.Devices().AddKey(ctx, console.KeyRequest{Name: "sensors"})
	r.check(err)

	for age := week; age > 0; age -= 20 * time.Minute {
		testhook.ClockOffset.Store(int64(-age))
		var events []string
		for i, room := range []string{"attic", "bedroom", "cellar", "kitchen"} {
			swing := 3*math.Sin(age.Hours()*math.Pi/12+float64(i)/3) + 1.5*math.Sin(age.Hours()/20)
			celsius := []float64{16 + swing, 19 + swing/4, 11 + swing/8, 22.5 + swing/3}[i]
			events = append(events, fmt.Sprintf(`{"event":{"type":"temperature","room":%q,"celsius":%.1f}}`, room, celsius))
		}
		body := `{"events":[` + strings.Join(events, ",") + `]}`

		request := httptest.NewRequestWithContext(ctx, http.MethodPost, "http://127.0.0.1/reflex/v1/streams/house/events", strings.NewReader(body))
		request.RemoteAddr = "127.0.0.1:40000"
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set("Authorization", "Bearer "+key.Secret)
		response := httptest.NewRecorder()
		hearth.ServeHTTP(response, request)
		if response.Code != http.StatusOK {
			r.t.Fatalf("publish: %s", response.Body)
		}
	}
}
