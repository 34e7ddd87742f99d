package ui

import (
	"bytes"
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/widget"

	"hearth/relay"
	"hearth/relay/console"
	"hearth/relay/protocol"
)

// fakeHost implements the network and settings methods of a console with preset values.
type fakeHost struct {
	network     console.Neighbourhood
	checks      []console.Check
	values      console.Values
	changes     []console.Change
	log         []console.LogLine
	reply       string
	probed      string
	probeResult console.Check
	err         error
}

func (s *fakeHost) Neighbourhood(context.Context) (console.Neighbourhood, error) {
	return s.network, s.err
}

func (s *fakeHost) SelfTest(context.Context) ([]console.Check, error) { return s.checks, s.err }

func (s *fakeHost) Ask(_ context.Context, address string) (console.Check, error) {
	s.probed = address
	return s.probeResult, s.err
}

func (s *fakeHost) Settings(context.Context) (console.Values, error) { return s.values, nil }

func (s *fakeHost) Change(_ context.Context, c console.Change) (string, error) {
	s.changes = append(s.changes, c)
	return s.reply, s.err
}

func (s *fakeHost) Log(context.Context) ([]console.LogLine, error) { return s.log, nil }

// scene is the window on a real relay, with a hand on its clock: work that is
// done aside waits for settle, and the window looks when told.
type harness struct {
	*fakeHost
	t      testing.TB
	relay  *relay.Relay
	window *mainWindow
	canvas fyne.Canvas
	frame  fyne.Window
	now    time.Time
	queue  []func()
}

func newFixture(t testing.TB) *harness {
	t.Helper()
	r, err := relay.Open(t.Context(), t.TempDir(), relay.Options{Name: "shelf", Version: "1.2.3"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := r.Shutdown(context.Background()); err != nil {
			t.Error(err)
		}
	})
	s := &harness{fakeHost: &fakeHost{}, t: t, relay: r, now: time.Now()}
	s.open(struct {
		console.Relay
		console.Automations
		*fakeHost
	}{r.Console(), r.Automations(), s.fakeHost})
	return s
}

// open makes the window on a console.
func (s *harness) open(c console.Console) {
	app := test.NewTempApp(s.t)
	app.Settings().SetTheme(hearthTheme{})
	w := test.NewTempWindow(s.t, canvas.NewRectangle(nil))
	w.SetPadded(false)
	s.canvas, s.frame = w.Canvas(), w
	sh := &env{console: c, runAsync: s.runAsync, now: func() time.Time { return s.now }, keepRendering: new(renderThrottle).keepRendering}
	s.window = newMainWindow(sh, &taskRunner{ctx: s.t.Context()}, w, Options{Version: "1.2.3"})
	s.window.showScreen(s.window.streams) // what most tests are about
	w.SetContent(s.window.content)
	w.Resize(fyne.NewSize(1180, 760))
}

func (s *harness) runAsync(work func(context.Context) (func(), error), onError func(error)) {
	s.queue = append(s.queue, func() {
		show, err := recoverValue(func() (func(), error) { return work(s.t.Context()) })
		if err != nil {
			onError(err)
			return
		}
		show()
	})
}

// drain runs queued background work until none is left.
func (s *harness) drain() {
	s.t.Helper()
	for n := 0; len(s.queue) > 0; n++ {
		if n == 1000 {
			s.t.Fatal("background work does not terminate")
		}
		work := s.queue[0]
		s.queue = s.queue[1:]
		work()
	}
}

// look lets the window look at the relay.
func (s *harness) reload() {
	s.t.Helper()
	s.window.load(s.t.Context())()
	s.drain()
}

// write appends a batch as a local client.
func (s *harness) write(stream string, entries ...string) {
	s.t.Helper()
	var data [][]byte
	for _, e := range entries {
		data = append(data, []byte(e))
	}
	if status := s.post(stream, protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(data...)}.Append(nil)); status != http.StatusOK {
		s.t.Fatalf("write %s: status %d", stream, status)
	}
}

func (s *harness) post(stream string, body []byte) (status int) {
	s.t.Helper()
	q := httptest.NewRequestWithContext(s.t.Context(), http.MethodPost, "http://127.0.0.1/v1/streams/"+stream+"/entries", bytes.NewReader(body))
	q.RemoteAddr = "127.0.0.1:40000"
	q.Header.Set("Content-Type", "application/cbor")
	answer := httptest.NewRecorder()
	s.relay.ServeHTTP(answer, q)
	return answer.Code
}

// visibleText returns the rendered text of o, one line per text object.
func visibleText(o fyne.CanvasObject) string {
	var lines []string
	visitAll(o, o.Size().Max(o.MinSize()), func(o fyne.CanvasObject) {
		if text, ok := o.(*canvas.Text); ok && text.Text != "" {
			lines = append(lines, text.Text)
		}
	})
	return strings.Join(lines, "\n")
}

// visitAll is like test.LaidOutObjects but skips hidden objects.
func visitAll(o fyne.CanvasObject, size fyne.Size, visit func(fyne.CanvasObject)) {
	if !o.Visible() {
		return
	}
	visit(o)
	var inside []fyne.CanvasObject
	switch o := o.(type) {
	case *fyne.Container:
		if o.Layout != nil {
			o.Layout.Layout(o.Objects, size)
		}
		inside = o.Objects
	case fyne.Widget:
		r := o.CreateRenderer()
		r.Layout(size)
		inside = r.Objects()
	}
	for _, o := range inside {
		visitAll(o, o.Size(), visit)
	}
}

// wantText checks that o displays each of the given strings.
func wantText(t *testing.T, o fyne.CanvasObject, want ...string) {
	t.Helper()
	// Collapse whitespace to match wrapped text.
	got := strings.Join(strings.Fields(visibleText(o)), " ")
	for _, w := range want {
		if !strings.Contains(got, w) {
			t.Errorf("missing %q in:\n%s", w, got)
		}
	}
}

func wantNoText(t *testing.T, o fyne.CanvasObject, unwanted string) {
	t.Helper()
	if got := strings.Join(strings.Fields(visibleText(o)), " "); strings.Contains(got, unwanted) {
		t.Errorf("unexpected %q in:\n%s", unwanted, got)
	}
}

// findButton returns the button with a label.
func findButton(t *testing.T, o fyne.CanvasObject, label string) *widget.Button {
	t.Helper()
	for _, o := range test.LaidOutObjects(o) {
		if b, ok := o.(*widget.Button); ok && b.Text == label {
			return b
		}
	}
	t.Fatalf("no button %q", label)
	return nil
}
