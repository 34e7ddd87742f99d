package link

import (
	"errors"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/coder/websocket"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/internal/base/cause"
	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/porttest"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/automation"
	"hearth/relay/client"
)

const (
	eventsPath = "/reflex/v1/streams/door/events"
	event      = `{"events":[{"event":{"type":"pressed"}}]}`
)

func TestSyncUntilRevoked(t *testing.T) {
	t.Parallel()
	ctx, srv := t.Context(), startRelay(t, t.TempDir(), 0)
	l := startLink(t, pairWith(t, srv), config.File{})
	// An app's wrong key does not affect the link.
	do(t, l, "/v1/limits", "", "Authorization", "Bearer wrong").want(t, http.StatusUnauthorized, "unknown key")

	socket, _, err := websocket.Dial(ctx, l.State().URL+"/reflex/v1/streams/door/live", &websocket.DialOptions{Subprotocols: []string{automation.Protocol}})
	check(t, err)
	defer socket.CloseNow()
	check(t, socket.Write(ctx, websocket.MessageText, []byte(`{"type":"hello","protocol":"reflexr.v1","resume_after_seq":0}`)))
	polls := make(chan response, 2)
	for _, stream := range []string{"door", "idle"} {
		go func() { polls <- do(t, l, "/v1/wait?timeout=60&watch="+stream, "") }()
	}
	var keys []admin.Key
	apptest.Eventually(t, "all clients wait", func() bool {
		keys, err = srv.Keys(ctx)
		return err == nil && keys[0].Waiting == 3
	})

	do(t, l, eventsPath, event).want(t, http.StatusOK, `"seq":1`)
	(<-polls).want(t, http.StatusOK, "door")
	for frame := []byte(nil); !strings.Contains(string(frame), "pressed"); {
		_, frame, err = socket.Read(ctx)
		check(t, err)
	}
	_, err = srv.Stream(ctx, admin.StreamRef{Space: "family", Name: "door"})
	check(t, err)

	check(t, srv.RevokeKey(ctx, keys[0].ID))
	(<-polls).want(t, http.StatusUnauthorized, "revoked")
	for err == nil {
		_, _, err = socket.Read(ctx)
	}
	if websocket.CloseStatus(err) != 4401 {
		t.Errorf("socket: got %v, want close code 4401", err)
	}
	waitFor(t, l, computer.LinkRevoked)
	do(t, l, "/v1/limits", "").want(t, http.StatusUnauthorized, `access to "Shelf" was revoked`)
}

func TestBlobs(t *testing.T) {
	t.Parallel()
	ctx, srv := t.Context(), startRelay(t, t.TempDir(), 0)
	l := startLink(t, pairWith(t, srv), config.File{})
	s, err := client.Open(ctx, client.Options{
		Relay: client.Relay{URL: l.State().URL}, Stream: "photos", Passphrase: "secret", Create: true,
		KDF: client.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1},
	})
	check(t, err)
	defer s.Close()

	data := []byte(strings.Repeat("01234567", 2<<20))
	id, err := s.PutBlob(ctx, data)
	check(t, err)
	stream, err := srv.Stream(ctx, admin.StreamRef{Space: "family", Name: "photos"})
	check(t, err)
	path := "/blobs/v1/streams/photos/" + stream.Identity + "/" + id.String()
	do(t, l, path, "", "Range", "bytes=-3").want(t, http.StatusPartialContent, "567")
	do(t, l, path, "").want(t, http.StatusOK, string(data))
}

func TestRelayRestart(t *testing.T) {
	t.Parallel()
	folder, port := t.TempDir(), porttest.Reserve(t)
	srv := startRelay(t, folder, port)
	l := startLink(t, pairWith(t, srv), config.File{})
	waitFor(t, l, computer.LinkConnected)
	check(t, srv.Close())
	do(t, l, "/v1/limits", "").want(t, http.StatusServiceUnavailable, `"Shelf" is unreachable`)
	waitFor(t, l, computer.LinkUnreachable)
	resp := do(t, l, eventsPath, event)
	resp.want(t, http.StatusServiceUnavailable, `"type":"busy"`)
	if got := resp.header.Get("Retry-After"); got != "2" {
		t.Errorf("Retry-After = %q, want 2", got)
	}
	startRelay(t, folder, port)
	waitFor(t, l, computer.LinkConnected)
	do(t, l, eventsPath, event).want(t, http.StatusOK, `"seq":1`)
}

// Sleep breaks connections without closing them.
func TestSilentRelay(t *testing.T) {
	needtest.Long(t, "waits for a probe to time out")
	t.Parallel()
	var asleep atomic.Bool
	l := startLink(t, startServer(t, func(_ http.ResponseWriter, r *http.Request) {
		if asleep.Load() {
			<-r.Context().Done()
		}
	}), config.File{})
	waitFor(t, l, computer.LinkConnected)
	asleep.Store(true)
	do(t, l, "/v1/wait", "").want(t, http.StatusServiceUnavailable, "no response")
	asleep.Store(false)
	waitFor(t, l, computer.LinkConnected)
}

func TestImpostorGetsNoRequest(t *testing.T) {
	t.Parallel()
	c := startServer(t, echo)
	genuine := c.Address
	c.Address = startServer(t, func(http.ResponseWriter, *http.Request) { t.Error("the impostor received a request") }).Address
	do(t, startLink(t, c, config.File{}), "/v1/limits", "").want(t, http.StatusServiceUnavailable, "not the expected relay")

	c.Manual = genuine
	l := startLink(t, c, config.File{})
	do(t, l, "/v1/limits", "").want(t, http.StatusOK, "device-key")
	if saved, err := Load(l.folder); err != nil || saved.Address != genuine {
		t.Errorf("saved address = %q, %v; want %s", saved.Address, err, genuine)
	}
}

func TestReinstalledRelay(t *testing.T) {
	t.Parallel()
	port := porttest.Reserve(t)
	srv := startRelay(t, t.TempDir(), port)
	c := pairWith(t, srv)
	check(t, srv.Close())
	startRelay(t, t.TempDir(), port)

	l := startLink(t, c, config.File{})
	do(t, l, "/v1/limits", "").want(t, http.StatusServiceUnavailable, "reinstalled there, pair again with a new code")
	if !l.State().WrongRelay {
		t.Errorf("state = %+v, want WrongRelay", l.State())
	}
}

func TestOpenRefuses(t *testing.T) {
	t.Parallel()
	l, relayFolder := startLink(t, startServer(t, echo), config.File{}), t.TempDir()
	startRelay(t, relayFolder, 0)
	loopback := config.ListenAddr{Addr: config.Loopback}
	for _, test := range []struct {
		folder string
		listen config.ListenAddr
		want   string
	}{
		{t.TempDir(), config.ListenAddr{}, "anyone on the network"},
		{t.TempDir(), config.ListenAddr{Addr: netip.IPv4Unspecified()}, "anyone on the network"},
		{t.TempDir(), config.ListenerAddr(l.listeners[0]), "in use"},
		{l.folder, loopback, "a link is already running"},
		{relayFolder, loopback, "a relay is already running"},
	} {
		o := options(test.folder, config.File{})
		o.Listen = test.listen
		_, err := Open(t.Context(), o)
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("got %v, want %q", err, test.want)
		}
		if hint := cause.Hint(err); strings.Contains(hint, "--port") {
			t.Errorf("the hint %q names a flag that a link lacks", hint)
		}
	}
}

// After a crash, commands must not publish to another relay that has taken over the port.
func TestStaleRunFile(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	check(t, attach.RunFile{Link: true, URL: startRelay(t, t.TempDir(), 0).State().URL, Token: "stale"}.Write(folder))
	_, err := attach.Flags{Data: folder}.Connect(t.Context())
	if err == nil || !strings.Contains(err.Error(), "no relay is running") {
		t.Errorf("got %v, want no running relay", err)
	}
}

func TestCredentialsFile(t *testing.T) {
	t.Parallel()
	folder, want := t.TempDir(), startServer(t, echo)
	path := filepath.Join(folder, fileName)
	check(t, want.save(folder))
	if got, err := Load(folder); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("Load = %+v, %v; want %+v", got, err, want)
	}
	info, err := os.Stat(path)
	check(t, err)
	if runtime.GOOS != "windows" && info.Mode() != 0o600 {
		t.Errorf("mode = %v, want 0600", info.Mode())
	}
	for _, text := range []string{"", "null", `{"key":"k","relay_id":"ab"}`} {
		check(t, os.WriteFile(path, []byte(text), 0o600))
		if _, err := Load(folder); err == nil || !strings.Contains(err.Error(), "corrupt") {
			t.Errorf("%q: got %v, want a corrupt file", text, err)
		}
	}
	_, err = Disconnect(t.Context(), folder)
	check(t, err)
	if _, err := Load(folder); !errors.Is(err, ErrNotLinked) {
		t.Errorf("got %v, want ErrNotLinked", err)
	}
}
