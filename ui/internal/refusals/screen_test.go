package refusals

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"

	"hearth/internal/connect/pairing"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/client"
	"hearth/relay/protocol"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func newFixture(t testing.TB) *screentest.Fixture[*Screen] {
	t.Helper()
	h := screentest.New(t)
	return screentest.Open(h, New(h.Env, h.Navigate, func(int) {}))
}

// The filter also searches explanations, and long lists are paged.
func TestRefusalsFilterAndMore(t *testing.T) {
	s := newFixture(t)
	v := s.View
	var list []admin.Refusal
	for i := range 2*pageSize + 1 {
		list = append(list, admin.Refusal{Code: "epoch_behind", Status: 409, Stream: fmt.Sprint("s", i), Client: "192.0.2.7", Last: s.Now})
	}
	list[3].Code = "unauthorized"
	list[4].Client = "192.0.2.99"
	v.show(list)
	if v.visibleRows() != pageSize {
		t.Errorf("got %d rows, want one page", v.visibleRows())
	}
	test.Tap(v.more)
	test.Tap(v.more)
	if v.visibleRows() != len(list) || v.more.Visible() {
		t.Errorf("got %d rows, want %d", v.visibleRows(), len(list))
	}
	for _, test := range []struct {
		filter string
		want   int
	}{
		{"UNAUTH", 1}, {refusal.Explain(list[3]).Title, 1}, {"192.0.2.99", 1}, {refusal.Explain(list[0]).Title, len(list) - 1}, {"nothing like it", 0},
	} {
		v.filter.text.SetText(test.filter)
		if len(v.shown) != test.want {
			t.Errorf("%q shows %d, want %d", test.filter, len(v.shown), test.want)
		}
	}
	uitest.WantText(t, v.body, "No refusals match")
}

func TestRequestSummary(t *testing.T) {
	first := time.Date(2026, 5, 1, 8, 55, 0, 0, time.Local)
	now := first.AddDate(0, 0, 2)
	for _, test := range []struct {
		refusal admin.Refusal
		want    string
	}{
		{
			admin.Refusal{Client: "192.0.2.7", Action: admin.ActionWrite, Stream: "notes", Last: now, Times: 1},
			"just now · 192.0.2.7 · write to notes",
		},
		{
			admin.Refusal{Client: "192.0.2.7", Key: "a1b2c3d4", Action: admin.ActionWait, Stream: "notes", Last: now.Add(-2 * time.Hour), First: first, Times: 1200},
			"2 h ago · key a1b2c3d4 (192.0.2.7) · wait for notes · 1,200 times since 2026-05-01 08:55",
		},
	} {
		if got := requestSummary(test.refusal, &shell.Env{Now: func() time.Time { return now }}); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
}

// Field filters combine, and keep their selection when the list changes.
func TestRefusalsByField(t *testing.T) {
	s := newFixture(t)
	v := s.View
	list := []admin.Refusal{
		{Code: "cursor_ahead", Stream: "notes", Client: "192.0.2.7", Last: s.Now},
		{Code: "epoch_behind", Stream: "notes", Client: "192.0.2.9", Last: s.Now},
		{Code: "epoch_behind", Stream: "calendar", Client: "192.0.2.9", Last: s.Now},
		{Code: "host_refused", Client: "192.0.2.9", Last: s.Now},
	}
	v.show(list)
	code, stream, client := v.filter.selects[0], v.filter.selects[1], v.filter.selects[2]
	if diff := cmp.Diff([]string{"All streams", "calendar", "notes"}, stream.choice.Options); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	for _, step := range []struct {
		pick  *fieldSelect
		value string
		want  int
	}{
		{code, "epoch_behind", 2}, {stream, "notes", 1}, {client, "192.0.2.7", 0}, {code, "All codes", 1}, {stream, "All streams", 1},
	} {
		step.pick.choice.SetSelected(step.value)
		if len(v.shown) != step.want {
			t.Errorf("after %q: got %d rows, want %d", step.value, len(v.shown), step.want)
		}
	}
	uitest.WantText(t, v.body, "1 of 4", "Clear filters")
	v.show(list[1:])
	if client.choice.Selected != "192.0.2.7" || len(v.shown) != 0 {
		t.Errorf("selection = %q, want it unchanged", client.choice.Selected)
	}
	uitest.WantText(t, v.body, "No refusals match")
	test.Tap(v.filter.clear)
	if len(v.shown) != 3 || v.filter.clear.Visible() {
		t.Errorf("got %d rows without a filter, want 3", len(v.shown))
	}
}

func TestRefusalLinks(t *testing.T) {
	s := newFixture(t)
	v := s.View
	v.show([]admin.Refusal{
		{Code: "cursor_ahead", Space: format.DefaultSpace, Stream: "notes", Position: 7, Last: s.Now}, {Code: "not_found", Last: s.Now}, {Code: "internal", Last: s.Now},
	})
	if v.rows[1].fixButton.Visible() {
		t.Errorf("unexpected button %q", v.rows[1].fixButton.Text)
	}
	test.Tap(v.rows[0].fixButton)
	test.Tap(v.rows[2].fixButton)
	want := []shell.Link{{To: shell.ToStream, Stream: admin.StreamRef{Space: format.DefaultSpace, Name: "notes"}, Position: 7}, {To: shell.ToLog}}
	if !reflect.DeepEqual(s.Links, want) {
		t.Errorf("links = %+v, want %+v", s.Links, want)
	}
}

func TestRemedyHasItsOwnLine(t *testing.T) {
	s := newFixture(t)
	s.View.show([]admin.Refusal{{Code: "epoch_behind", Stream: "notes", Last: s.Now}})
	lines := strings.Split(uitest.VisibleText(s.View.body), "\n")
	if !slices.Contains(lines, "What to do: Update the app on that device.") {
		t.Errorf("got the lines %q", lines)
	}
}

func TestDialogLeadsWithDeviceAndAction(t *testing.T) {
	s := newFixture(t)
	outdated := admin.Refusal{Code: "epoch_behind", Stream: "notes", Message: "update the app that writes it", Last: s.Now}
	showDialog(s.Env, s.Frame, []admin.Fetch{{Device: "tablet", Refusal: &outdated}})

	uitest.WantText(t, s.Dialog(), "Update the app on tablet")
	text := strings.ToLower(uitest.VisibleText(s.Dialog()))
	if strings.Count(text, "update the app") != 1 || strings.Count(text, "epoch_behind") != 1 {
		t.Errorf("got %q, want the action and the code once", text)
	}

	indent := uitest.TextLeft(t, s.Dialog(), "epoch_behind") - uitest.TextLeft(t, s.Dialog(), "Update the app")
	if indent >= style.Gap {
		t.Errorf("the code starts %v right of the title, want only the margin of its chip", indent)
	}
}

func TestCopyRefusal(t *testing.T) {
	s := newFixture(t)
	last := time.Date(2026, 5, 1, 8, 55, 7, 0, time.Local)
	s.View.show([]admin.Refusal{{Code: "busy"}}) // the row is reused
	s.View.show([]admin.Refusal{{
		Code: "bad_request", Status: 400, Client: "192.0.2.7", Method: "GET", Path: "/v1/limits", Message: "one\ntwo\x1b", Last: last,
	}})
	uitest.TapText(t, s.View.body, "Copy")

	want := `2026-05-01 08:55:07  bad_request (status 400)  An app sent a malformed request.
192.0.2.7 · GET /v1/limits
The request did not follow the protocol. Nothing was stored. Reason: one\ntwo\u001b.
What to do: Update the app. If it is up to date, report this to its developer.`
	if diff := cmp.Diff(want, fyne.CurrentApp().Clipboard().Content()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestRefusalShowsWhatTheAppSent(t *testing.T) {
	s := newFixture(t)
	key := s.AddKey("laptop")
	s.Key = key.Secret
	refuse := func(b protocol.Batch) (copied string) {
		b.Entries = protocol.NewEntries([]byte("milk"))
		s.Post("notes", b.Append(nil))
		s.Reload()
		uitest.TapText(t, s.View.rows[0].content, "Copy")
		return fyne.CurrentApp().Clipboard().Content()
	}
	want := func(copied string, parts ...string) {
		t.Helper()
		uitest.WantText(t, s.View.rows[0].content, parts...)
		for _, part := range append(parts, "Key ID: "+key.ID) {
			if !strings.Contains(copied, part) {
				t.Errorf("copied %q, want %q in it", copied, part)
			}
		}
	}
	s.Post("notes", protocol.Batch{Epoch: 7, Entries: protocol.NewEntries([]byte("tea"))}.Append(nil))
	stream, err := s.Env.Owner.Stream(t.Context(), admin.StreamRef{Space: format.DefaultSpace, Name: "notes"})
	if err != nil {
		t.Fatal(err)
	}

	want(refuse(protocol.Batch{Epoch: 5}), "epoch 5", "epoch 7")
	if text := uitest.VisibleText(s.View.rows[0].content); strings.Count(strings.ToLower(text), "update") != 1 {
		t.Errorf("got %q, want the remedy once", text)
	}
	other := protocol.Identity{1, 2, 3}
	want(refuse(protocol.Batch{Epoch: 7, Stream: &other}), stream.Identity, other.String())

	if got := refuse(protocol.Batch{Epoch: 7, First: new(uint64(40))}); !strings.Contains(got, "Message: "+s.View.All[0].Message) {
		t.Errorf("copied %q, want the message %q in it", got, s.View.All[0].Message)
	}
}

func TestOwnerIsNotSentToTheOwner(t *testing.T) {
	s := newFixture(t)
	s.Key = "mistyped"
	s.Post("notes", nil)
	s.Reload()
	if got := s.View.All[0].Message; !strings.Contains(got, "ask the relay's owner") {
		t.Errorf("the device was told %q", got)
	}
	uitest.WantText(t, s.View.body, "Reason: unknown key. What to do:")

	uitest.TapText(t, s.View.body, "Copy")
	if got := fyne.CurrentApp().Clipboard().Content(); !strings.Contains(got, "Reason: unknown key.\n") {
		t.Errorf("copied %q", got)
	}

	s.View.filter.text.SetText("owner")
	uitest.WantText(t, s.View.body, "No refusals match")
}

func TestFilterBarLayout(t *testing.T) {
	box := func(width float32) *canvas.Rectangle {
		r := canvas.NewRectangle(nil)
		r.SetMinSize(fyne.NewSize(width, 30))
		return r
	}
	corner, body, a, b, c := box(100), box(50), box(200), box(200), box(200)
	for _, test := range []struct {
		width float32
		b, c  fyne.Position
		top   float32
	}{
		{800, fyne.NewPos(208, 0), fyne.NewPos(416, 0), 46},
		{600, fyne.NewPos(208, 0), fyne.NewPos(0, 38), 84},
		{320, fyne.NewPos(0, 38), fyne.NewPos(0, 76), 122},
	} {
		filterBarLayout{}.Layout([]fyne.CanvasObject{corner, body, a, b, c}, fyne.NewSize(test.width, 500))
		if b.Position() != test.b || c.Position() != test.c || body.Position().Y != test.top {
			t.Errorf("width %v: filters at %v and %v, body at %v", test.width, b.Position(), c.Position(), body.Position().Y)
		}
	}
}

func TestReadingMissingStreamIsNotNew(t *testing.T) {
	s := newFixture(t)
	for action, want := range map[admin.Action]int{admin.ActionRead: 0, admin.ActionWrite: 1} {
		s.View.show([]admin.Refusal{{Code: "stream_not_found", Action: action, Last: s.Now}})
		if got := s.View.Unseen(); got != want || len(s.View.shown) != 1 {
			t.Errorf("%s: %d new of %d, want %d of 1", action, got, len(s.View.shown), want)
		}
	}
}

func TestRoutineRefusalIsNotNew(t *testing.T) {
	s := newFixture(t)
	list := []admin.Refusal{
		{Code: "cursor_ahead", Space: format.DefaultSpace, Stream: "notes", Folder: true, Last: s.Now},
		{Code: "bad_request", Last: s.Now.Add(-time.Hour)},
		{Code: "internal", Last: s.Now.Add(-25 * time.Hour)},
	}
	v := s.View
	v.show(list)
	if v.Unseen() != 2 {
		t.Errorf("%d unseen, want 2", v.Unseen())
	}
	uitest.WantText(t, v.rows[0].content, "routine", "No action needed.")
	uitest.WantNoText(t, v.rows[0].content, "Open stream")
}

// These causes are told apart by the relay's messages, so the test provokes them.
func TestCausesFromRelay(t *testing.T) {
	s := newFixture(t)
	s.Relay.SetShared(true)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go s.Relay.Serve(l) // until the harness shuts the relay down
	url := "http://" + l.Addr().String()
	request := func(path, key string) {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, url+path, http.NoBody)
		r.RemoteAddr = "127.0.0.1:1"
		if key != "" {
			r.Header.Set("Authorization", "Bearer "+key)
		}
		s.Relay.ServeHTTP(httptest.NewRecorder(), r)
	}
	want := func(title string, unseen int) {
		t.Helper()
		s.Reload()
		if got := refusal.Explain(s.View.All[0]).Title; !strings.Contains(got, title) || s.View.Unseen() != unseen {
			t.Errorf("got %q and %d unseen, want %q and %d", got, s.View.Unseen(), title, unseen)
		}
	}

	o := client.Options{Relay: client.Relay{URL: url}, Stream: "notes", Passphrase: "secret", UserAgent: admin.SyncUserAgent}
	if _, err := client.Open(t.Context(), o); !errors.Is(err, client.ErrNotFound) {
		t.Fatal(err)
	}
	want("folder “notes”", 0)

	cut := httptest.NewRequestWithContext(t.Context(), http.MethodPost, url+"/v1/streams/photos/entries", iotest.ErrReader(io.ErrUnexpectedEOF))
	cut.RemoteAddr = "127.0.0.1:1"
	cut.Header.Set("Content-Type", "application/cbor")
	cut.Header.Set("User-Agent", admin.SyncUserAgent)
	s.Relay.ServeHTTP(httptest.NewRecorder(), cut)
	want("folder “photos” will try again", 0)

	key := s.AddKey("laptop")
	if err := s.Env.Owner.RevokeKey(t.Context(), key.ID); err != nil {
		t.Fatal(err)
	}
	request("/v1/limits", key.Secret)
	want("A revoked device", 0)

	request(admin.HookPrefix+"mistyped", "")
	want("wrong hook URL", 1)
	request("/v1/limits", "mistyped")
	want("without a valid key", 2)

	p, err := s.Env.Owner.StartPairing(t.Context(), admin.PairingRequest{})
	if err != nil {
		t.Fatal(err)
	}
	code, err := pairing.ParseCode(p.Code)
	if err := errors.Join(err, s.Env.Owner.CancelPairing(t.Context(), p.ID)); err != nil {
		t.Fatal(err)
	}
	if _, err := pairing.Pair(t.Context(), l.Addr().String(), code, pairing.Request{Name: "laptop"}); err == nil {
		t.Fatal("a cancelled code works")
	}
	want("wrong pairing code", 2)
}
