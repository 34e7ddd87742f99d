package eventscmd

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/app/internal/remote"
	"hearth/app/internal/terminal"
	"hearth/relay"
	"hearth/relay/client"
	"hearth/relay/console"
)

const appendPassphrase = "maple otter lantern brick"

// lossyRelay is a relay that stores some writes, but breaks their connection instead of answering.
type lossyRelay struct {
	*relay.Relay
	t        *testing.T
	dir, url string
}

// newLossyRelay loses the responses to the writes with the given numbers, which start at 1.
func newLossyRelay(t *testing.T, lost ...int64) *lossyRelay {
	dir := t.TempDir()
	r, err := relay.Open(t.Context(), dir, relay.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Shutdown(context.Background()) })

	var writes atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if req.Method == http.MethodPost && slices.Contains(lost, writes.Add(1)) {
			r.ServeHTTP(httptest.NewRecorder(), req)
			panic(http.ErrAbortHandler)
		}
		r.ServeHTTP(w, req)
	}))
	t.Cleanup(server.Close)

	if err := (remote.RunFile{URL: server.URL, Token: r.OwnerToken()}).Write(dir); err != nil {
		t.Fatal(err)
	}
	return &lossyRelay{Relay: r, t: t, dir: dir, url: server.URL}
}

func (r *lossyRelay) open(passphrase string) *appender {
	r.t.Helper()
	a := &appender{stream: entryStream{relay: remote.Flags{}.NewClient(r.dir), name: "notes"}, passphrase: passphrase}
	r.t.Cleanup(a.stream.relay.Close)
	if err := a.open(r.t.Context()); err != nil {
		r.t.Fatal(err)
	}
	return a
}

// append sends each text as a batch.
func (r *lossyRelay) append(a *appender, texts ...string) error {
	var parts []io.Reader
	for _, text := range texts {
		parts = append(parts, strings.NewReader(text+"\n"))
	}
	return appendLines(r.t.Context(), a, io.MultiReader(parts...), io.Discard)
}

func (r *lossyRelay) wantHead(want uint64) {
	r.t.Helper()
	s, err := r.Console().Stream(r.t.Context(), console.StreamRef{Space: "default", Name: "notes"})
	if err != nil || s.Head != want {
		r.t.Errorf("head %d, %v; want %d", s.Head, err, want)
	}
}

func TestPlainBatchIsNotRepeated(t *testing.T) {
	r := newLossyRelay(t, 2)
	err := r.append(r.open(""), "one", "two\nthree", "four")
	if hint := terminal.Hint(err); !strings.Contains(hint, "up to line 1") || !strings.Contains(hint, "line 2 to line 3 may have been stored") {
		t.Errorf("got %v with the hint %q", err, hint)
	}
	r.wantHead(3)
}

func TestEncryptedItemsReachAnAppOnce(t *testing.T) {
	r := newLossyRelay(t, 1, 3) // the first attempt of both batches
	if err := r.append(r.open(appendPassphrase), "hearth-sync is a note", "two"); err != nil {
		t.Fatal(err)
	}
	r.wantHead(3)

	app, err := client.Open(t.Context(), client.Options{Relay: client.Relay{URL: r.url}, Stream: "notes", Passphrase: appendPassphrase})
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	if err := app.ChangePassphrase(t.Context(), "changed"); err != nil {
		t.Fatal(err)
	}
	if err := r.append(r.open("changed"), "three"); err != nil {
		t.Fatal(err)
	}

	var items []string
	for entry, err := range app.Pull(t.Context()) {
		if err != nil {
			t.Fatal(err)
		}
		items = append(items, string(entry.Data))
	}
	if !slices.Equal(items, []string{"hearth-sync is a note", "two", "three"}) {
		t.Errorf("the app read %q", items)
	}
}

func TestStreamIsCreatedMeanwhile(t *testing.T) {
	for _, test := range []struct {
		first, second string // passphrases
		head          uint64
	}{
		{"", "", 2},
		{"", appendPassphrase, 1},
		{appendPassphrase, "", 2},
		{appendPassphrase, appendPassphrase, 3},
	} {
		r := newLossyRelay(t)
		second := r.open(test.second)
		if err := r.append(r.open(test.first), "first"); err != nil {
			t.Fatal(err)
		}

		if err := r.append(second, "second"); (err == nil) != (test.first == test.second) {
			t.Errorf("%+v: got %v", test, err)
		}
		r.wantHead(test.head)
	}
}

func TestStreamWithoutItemsNeedsAnEpoch(t *testing.T) {
	r := newLossyRelay(t)
	a := r.open(appendPassphrase)
	folder, err := client.Open(t.Context(), client.Options{Relay: client.Relay{URL: r.url}, Stream: "notes", Passphrase: appendPassphrase, Create: true})
	if err != nil {
		t.Fatal(err)
	}
	defer folder.Close()

	if err := r.append(a, "one"); err == nil || !strings.Contains(terminal.Hint(err), "--epoch 0") {
		t.Errorf("got %v, want advice to name the epoch", err)
	}
	r.wantHead(1)

	a.epochFlag = new(uint32(0))
	if err := a.open(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := r.append(a, "one"); err != nil {
		t.Fatal(err)
	}
	r.wantHead(2)
}

func TestInterruptReportsTheConfirmedLines(t *testing.T) {
	err := withProgress(context.Canceled, 7, 7)
	if errors.Is(err, context.Canceled) || !strings.Contains(terminal.Hint(err), "up to line 7") {
		t.Errorf("got %v with the hint %q", err, terminal.Hint(err))
	}
}
