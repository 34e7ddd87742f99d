package devices

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/internal/connect/pairing"
	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

var (
	shared    = admin.Overview{Shared: true}
	localOnly = admin.Overview{URLs: []string{"http://127.0.0.1:2451"}}
)

func openDialog(t *testing.T, status admin.Overview, keys ...admin.Key) (*screentest.Harness, *AddDialog) {
	h := screentest.New(t)
	h.Relay.SetShared(true)
	h.Env.Keys = keys
	h.Env.Navigate = h.Navigate
	d := NewAddDialog(h.Env, h.Frame, func() {})
	d.Update(status)
	d.Open()
	return h, d
}

// pair redeems a code as the device "laptop".
func pair(t *testing.T, h *screentest.Harness, text string) (pairing.Grant, error) {
	t.Helper()
	code, err := pairing.ParseCode(text)
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go h.Relay.Serve(l) // until the harness shuts the relay down
	return pairing.Pair(t.Context(), l.Addr().String(), code, pairing.Request{Name: "laptop", Link: true})
}

func TestShareAndPair(t *testing.T) {
	h, d := openDialog(t, localOnly, admin.Key{Space: "family"})
	h.Err = errors.New("the port is taken")
	h.TapDialog("Start sharing")
	uitest.WantText(t, h.Dialog(), "The port is taken.")
	if c := h.Applied[0]; !*c.Share || c.Open != nil {
		t.Errorf("change = %+v, want only Share", c)
	}
	d.Update(shared)
	d.permissions.space.SetText("no/space")
	h.Drain()
	uitest.WantText(t, h.Dialog(), "Space", "Invalid space")
	d.permissions.space.SetText("guests")
	d.permissions.access.SetSelected("read only")
	h.Drain()
	h.TapDialog("Show long code")
	h.TapDialog("Copy code")
	grant, err := pair(t, h, fyne.CurrentApp().Clipboard().Content())
	if err != nil || grant.Space != "guests" || grant.Access != "read" {
		t.Fatalf("grant %+v, %v", grant, err)
	}
	d.Update(shared)
	h.Drain()
	uitest.WantText(t, h.Dialog(), "“laptop” is connected.", "read only access to the space “guests”")
}

func TestPairAdministrator(t *testing.T) {
	h, d := openDialog(t, shared)
	test.Tap(d.codePage.admin)
	d.permissions.access.SetSelected("read only")
	h.Drain()
	uitest.WantText(t, h.Dialog(), "cannot be read-only")
	d.permissions.access.SetSelected("read and write")

	for _, want := range []string{"It is an administrator.", "It has read and write access."} {
		h.Drain()
		if _, err := pair(t, h, d.source.pairing.Code); err != nil {
			t.Fatal(err)
		}
		d.Update(shared)
		h.Drain()
		uitest.WantText(t, h.Dialog(), want)
		if d.codePage.admin.Checked {
			h.TapDialog("Add another")
		}
	}
	if keys, err := h.Env.Owner.Keys(t.Context()); err != nil || len(keys) != 2 || !keys[0].Admin || keys[1].Admin {
		t.Errorf("keys %+v, %v; want only the first to be an administrator", keys, err)
	}

	h.TapDialog("Close")
	if h.Dialog() != nil || len(h.Links) > 0 {
		t.Errorf("dialog %v, links %+v", h.Dialog(), h.Links)
	}
}

// A code is valid only while the dialog shows it.
func TestCodeIsCancelled(t *testing.T) {
	for name, leave := range map[string]func(*AddDialog){
		"closed":         (*AddDialog).Close,
		"key form":       (*AddDialog).showKeyForm,
		"access changed": func(d *AddDialog) { d.permissions.access.SetSelected("read only") },
		"administrator":  func(d *AddDialog) { test.Tap(d.codePage.admin) },
		"sharing off":    func(d *AddDialog) { d.Update(localOnly) },
	} {
		t.Run(name, func(t *testing.T) {
			h, d := openDialog(t, shared)
			leave(d) // before the code arrives
			h.Queue[0]()
			h.Queue = h.Queue[1:]
			code := d.source.pairing.Code
			uitest.WantNoText(t, d.codePage.content, code)
			uitest.WantNoText(t, d.codePage.content, d.source.pairing.ShortCode)
			h.Drain()
			_, err := pair(t, h, code)
			if _, refused := errors.AsType[*pairing.RefusedError](err); !refused {
				t.Errorf("got %v, want a refusal", err)
			}
		})
	}
}

func TestExpiredCode(t *testing.T) {
	h, d := openDialog(t, shared)
	h.Drain()
	old := d.source.pairing
	if err := h.Relay.Owner().CancelPairing(t.Context(), old.ID); err != nil {
		t.Fatal(err)
	}
	d.Update(shared)
	h.Drain()
	uitest.WantText(t, h.Dialog(), "The code has expired.")
	uitest.WantNoText(t, h.Dialog(), old.Code)
	uitest.WantNoText(t, h.Dialog(), old.ShortCode)
	h.TapDialog("New code")
	if _, err := pair(t, h, d.source.pairing.Code); err != nil {
		t.Error(err)
	}
}

func TestCodePage(t *testing.T) {
	h, d := openDialog(t, admin.Overview{Open: true, Name: "Shelf", URLs: []string{"http://192.0.2.20:2451", localOnly.URLs[0]}})
	h.Drain()
	h.Now = d.source.pairing.Expires.Add(-4 * time.Minute)
	d.showPairing()
	uitest.WantText(t, h.Dialog(), "4 min left", "Shelf · 192.0.2.20:2451", "Access without a key is on")
	uitest.WantNoText(t, h.Dialog(), "Space")
}

// The page shows the digits, and the long code on request or once the digits have ended.
func TestBothCodes(t *testing.T) {
	h, d := openDialog(t, shared)
	h.Drain()
	p := d.source.pairing
	wantCode := func(want string, texts ...string) {
		t.Helper()
		h.TapDialog("Copy code")
		if got := fyne.CurrentApp().Clipboard().Content(); got != want || want == "" {
			t.Errorf("copied %q, want %q", got, want)
		}
		uitest.WantText(t, h.Dialog(), append(texts, want)...)
	}

	wantCode(p.ShortCode)
	digits := d.codePage.code.MinSize().Height
	h.TapDialog("Show long code")
	wantCode(p.Code)
	if long := d.codePage.code.MinSize().Height; digits < 1.5*long {
		t.Errorf("the digits are %v high, and the long code %v", digits, long)
	}
	h.TapDialog("Show digits")
	h.TapDialog("Test the network")
	wantCode(p.ShortCode)

	if _, err := h.Env.Owner.StartPairing(t.Context(), admin.PairingRequest{}); err != nil {
		t.Fatal(err)
	}
	d.Update(shared)
	h.Drain()
	wantCode(p.Code, "a newer code was created", "New code")
	uitest.WantNoText(t, h.Dialog(), "Show digits")

	d.source.pairing.ShortCodeEnd = admin.ShortCodeExhausted
	d.showPairing()
	wantCode(p.Code, "too many attempts")

	d.source.pairing.ShortCodeEnd = "" // as from an earlier release
	d.showPairing()
	wantCode(p.Code)
	uitest.WantNoText(t, h.Dialog(), "digits")
	if _, err := pair(t, h, p.Code); err != nil {
		t.Error(err)
	}
}

func TestKeyForApp(t *testing.T) {
	h, d := openDialog(t, shared)
	h.TapDialog("Other apps…")
	h.Submit("")
	uitest.WantText(t, h.Dialog(), "must not be empty")
	h.Submit("Phone")
	h.TapDialog("Copy CA certificate")
	if got := fyne.CurrentApp().Clipboard().Content(); !strings.HasPrefix(got, "-----BEGIN CERTIFICATE-----") {
		t.Errorf("copied %q", got)
	}
	path := filepath.Join(t.TempDir(), "relay.crt")
	h.TapDialog("Save CA certificate…")
	h.Submit(path)
	uitest.WantText(t, h.Dialog(), "Saved relay.crt")
	if got, err := os.ReadFile(path); err != nil || string(got) != fyne.CurrentApp().Clipboard().Content() {
		t.Errorf("saved %q, %v", got, err)
	}
	h.TapDialog("Done")

	d.Update(localOnly)
	d.Open()
	h.TapDialog("Key for a local app…")
	h.Submit("Notes")
	uitest.WantText(t, h.Dialog(), "“Notes”", localOnly.URLs[0])
	uitest.WantNoText(t, h.Dialog(), "certificate")
	test.Tap(uitest.FindAll[*widgets.Button](h.Dialog())[1])
	h.Key = fyne.CurrentApp().Clipboard().Content()
	h.Write("notes", "one")
	if keys, err := h.Relay.Owner().Keys(t.Context()); err != nil || len(keys) != 2 || keys[1].LastSeen.IsZero() {
		t.Errorf("keys %+v, %v; want the second one used", keys, err)
	}
}

func TestTitleRepeatsTheButton(t *testing.T) {
	h, _ := openDialog(t, shared)
	h.Drain()
	for _, step := range [][2]string{{"Other apps…", "Other apps"}, {"Back", "Add device"}} {
		h.TapDialog(step[0])
		if got := uitest.FindAll[*widgets.Label](h.Dialog()); !slices.ContainsFunc(got, func(l *widgets.Label) bool { return l.Text == step[1] }) {
			t.Errorf("after %s, the title is not %q", step[0], step[1])
		}
	}
}

func TestCodeWithoutNetwork(t *testing.T) {
	status := admin.Overview{Name: "Shelf", Shared: true, URLs: []string{"http://127.0.0.1:2451"}}
	h, d := openDialog(t, status)
	h.Drain()
	uitest.WantText(t, h.Dialog(), "no LAN address")

	status.URLs = []string{"https://192.0.2.7:2451"}
	d.Update(status)
	h.Drain()
	uitest.WantText(t, h.Dialog(), "Shelf · 192.0.2.7:2451")
}
