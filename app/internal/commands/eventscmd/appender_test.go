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

	"github.com/fxamacker/cbor/v2"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/client"
	"hearth/relay/protocol"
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
	check(t, err)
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

	check(t, (attach.RunFile{URL: server.URL, Token: r.OwnerToken()}).Write(dir))
	return &lossyRelay{Relay: r, t: t, dir: dir, url: server.URL}
}

func (r *lossyRelay) open(passphrase string) *appender {
	r.t.Helper()
	a := &appender{stream: entryStream{relay: attach.Flags{}.NewClient(r.dir), name: "notes"}, passphrase: passphrase}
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

	job := &appendJob{appender: a, out: &positionOutput{out: io.Discard}}
	err := job.appendLines(r.t.Context(), io.MultiReader(parts...))
	return writeResult(r.t.Context(), err, job.lineProgress())
}

func (r *lossyRelay) wantHead(want uint64) {
	r.t.Helper()
	s, err := r.Owner().Stream(r.t.Context(), admin.StreamRef{Space: "default", Name: "notes"})
	if err != nil || s.Head != want {
		r.t.Errorf("head %d, %v; want %d", s.Head, err, want)
	}
}

func TestPlainBatchIsNotRepeated(t *testing.T) {
	r := newLossyRelay(t, 2)
	err := r.append(r.open(""), "one", "two\nthree", "four")
	if hint := cause.Hint(err); !strings.Contains(hint, "up to line 1") || !strings.Contains(hint, "line 2 to line 3 may have been stored") {
		t.Errorf("got %v with the hint %q", err, hint)
	}
	r.wantHead(3)
}

func TestEncryptedItemsReachAnAppOnce(t *testing.T) {
	r := newLossyRelay(t, 1, 3) // the first attempt of both batches
	check(t, r.append(r.open(appendPassphrase), "hearth-sync is a note", "two"))
	r.wantHead(3)

	app, err := client.Open(t.Context(), client.Options{Relay: client.Relay{URL: r.url}, Stream: "notes", Passphrase: appendPassphrase})
	check(t, err)
	defer app.Close()
	check(t, app.ChangePassphrase(t.Context(), "changed"))
	check(t, r.append(r.open("changed"), "three"))

	var items []string
	for entry, err := range app.Pull(t.Context()) {
		check(t, err)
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
		check(t, r.append(r.open(test.first), "first"))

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
	check(t, err)
	defer folder.Close()

	if err := r.append(a, "one"); err == nil || !strings.Contains(cause.Hint(err), "--epoch 0") {
		t.Errorf("got %v, want advice to name the epoch", err)
	}
	r.wantHead(1)

	a.epochFlag = new(uint32(0))
	check(t, a.open(t.Context()))
	check(t, r.append(a, "one"))
	r.wantHead(2)
}

// interruptingTransport calls interrupt before it returns the result of a write.
type interruptingTransport struct {
	*http.Transport
	interrupt func()
}

func (t interruptingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.Transport.RoundTrip(r)
	if r.Method == http.MethodPost {
		t.interrupt()
	}
	return response, err
}

func TestInterruptReportsTheProgress(t *testing.T) {
	const event = `{"type":"a"}` + "\n"
	for _, test := range []struct {
		publish bool
		lost    int64
		want    string
	}{
		{false, 0, "appended up to line 1"},
		{false, 1, "from line 1 to line 1 may have been stored"},
		{true, 0, "1 event was published, up to line 1"},
		{true, 1, "1 unconfirmed event may have been published"},
	} {
		r := newLossyRelay(t, test.lost)
		a := r.open("")
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		a.stream.relay.Close()
		a.stream.relay.HTTP.Transport = interruptingTransport{new(http.Transport), cancel}

		var err error
		out := &positionOutput{out: io.Discard}
		if test.publish {
			p := &publisher{relay: a.stream.relay, stream: "notes", out: out}
			err = p.publishAll(ctx, readInput(ctx, strings.NewReader(event)))
			err = writeResult(ctx, err, p.progress())
		} else {
			job := &appendJob{appender: a, out: out}
			err = job.appendLines(ctx, io.MultiReader(strings.NewReader(event), strings.NewReader(event)))
			err = writeResult(ctx, err, job.lineProgress())
		}

		if !errors.Is(err, terminal.ErrInterrupted) || !strings.Contains(cause.Hint(err), test.want) {
			t.Errorf("%+v: got %v with the hint %q", test, err, cause.Hint(err))
		}
		r.wantHead(1)
	}
}

// fullTransport refuses two writes for lack of space, and then fails two requests like a crashed relay.
type fullTransport struct {
	*http.Transport
	refused, failed int
}

func (t *fullTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	switch {
	case t.refused < 2 && r.Method == http.MethodPost:
		t.refused++
		w := httptest.NewRecorder()
		w.WriteHeader(http.StatusInsufficientStorage)
		err := cbor.NewEncoder(w).Encode(protocol.Problem{Code: protocol.StorageFull, Message: "full"})
		return w.Result(), err
	case t.refused == 2 && t.failed < 2:
		t.failed++
		return nil, io.ErrUnexpectedEOF
	}
	return t.Transport.RoundTrip(r)
}

func TestWaitForSpaceOutlastsOutage(t *testing.T) {
	t.Parallel()
	for passphrase, head := range map[string]uint64{"": 2, appendPassphrase: 3} {
		r := newLossyRelay(t)
		a := r.open(passphrase)
		var notices strings.Builder
		a.stream.relay.Close()
		a.stream.relay.HTTP.Transport = &fullTransport{Transport: new(http.Transport)}
		a.stream.relay.Stderr = &notices
		a.stream.relay.WaitForSpace = isStorageFull

		check(t, r.append(a, "one", "two"))
		r.wantHead(head)
		if got := notices.String(); strings.Count(got, "storage_full") != 1 || strings.Count(got, "unavailable") != 1 {
			t.Errorf("got %q, want each reason once", got)
		}
	}
}
