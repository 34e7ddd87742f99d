package server

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/autostart"
	"hearth/app/internal/config"
	"hearth/internal/base/cause"
	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/porttest"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// A port change moves the listener and updates the settings and the run file.
func TestChangePort(t *testing.T) {
	srv := startServer(t, config.File{Port: new(porttest.Reserve(t))})
	old, port := srv.State().URL, porttest.Reserve(t)
	summary := mustChange(t, srv, admin.Change{Port: &port})
	url := fmt.Sprintf("http://127.0.0.1:%d", port)
	if !strings.Contains(summary, url) {
		t.Errorf("unexpected summary %q", summary)
	}
	apptest.WantReachable(t, url, true)
	apptest.WantReachable(t, old, false)
	if run := readRun(t, srv); run.URL != url || !slices.Equal(run.URLs, []string{url}) {
		t.Errorf("unexpected run file: %+v", run)
	}
	if saved := readSaved(t, srv); saved.Port == nil || *saved.Port != port {
		t.Errorf("unexpected saved settings: %+v", saved)
	}
	wantOrigin(t, srv, func(v admin.Values) admin.Origin { return v.Port.Origin }, admin.OriginFile)
}

// A port that is in use is reported and the old port is kept.
func TestChangePortInUse(t *testing.T) {
	srv := startServer(t, config.File{Port: new(porttest.Reserve(t))})
	before := srv.State()
	other, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	port := int(config.ListenerAddr(other).Port)
	_, err = srv.Change(t.Context(), admin.Change{Port: &port, Name: new("New")})
	if err == nil || !strings.Contains(err.Error(), fmt.Sprintf("port %d is in use", port)) {
		t.Errorf("got %v, want a port-in-use error", err)
	}
	if hint := cause.Hint(err); hint != "" {
		t.Errorf("the window gets the command line's hint %q", hint)
	}
	wantUnchanged(t, srv, before)
}

// Opening and closing the relay keeps its port. A closed relay refuses connections from
// the network.
func TestChangeOpen(t *testing.T) {
	t.Parallel()
	srv := startServer(t, config.File{Port: new(0)})
	url := srv.State().URL
	external := networkURLs(t, url)
	for _, isOpen := range []bool{true, false, true, false} {
		summary := mustChange(t, srv, admin.Change{Open: &isOpen})
		if want := "Only this computer"; strings.HasPrefix(summary, want) == isOpen {
			t.Errorf("open %t: unexpected summary %q", isOpen, summary)
		}
		o, err := srv.Overview(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if o.Open != isOpen || o.URLs[len(o.URLs)-1] != url || (len(o.URLs) > 1) != (isOpen && len(external) > 0) {
			t.Errorf("open %t: overview has Open %t, URLs %v", isOpen, o.Open, o.URLs)
		}
		apptest.WantReachable(t, url, true)
		for _, u := range external {
			apptest.WantReachable(t, u, isOpen)
		}
		status, err := srv.Neighbourhood(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if quiet := "The relay is for this computer only."; (status.Quiet == quiet) == isOpen {
			t.Errorf("open %t: unexpected network status %+v", isOpen, status)
		}
		if saved := readSaved(t, srv); saved.Open == nil || *saved.Open != isOpen {
			t.Errorf("open %t: unexpected saved settings %+v", isOpen, saved)
		}
	}
}

// If the port is in use on a network address, the relay returns to its old address.
func TestChangeRequireKeys(t *testing.T) {
	t.Parallel()
	srv := startServer(t, config.File{})
	for _, want := range []int{http.StatusUnauthorized, http.StatusOK} {
		require := want == http.StatusUnauthorized
		if summary := mustChange(t, srv, admin.Change{RequireKeys: &require}); !strings.Contains(summary, "a key") {
			t.Errorf("summary = %q, want one about keys", summary)
		}
		if saved := readSaved(t, srv).RequireKeys; saved == nil || *saved != require {
			t.Errorf("require_keys = %t was not saved", require)
		}

		response, err := http.Get(readRun(t, srv).URL + "/metrics")
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if response.StatusCode != want {
			t.Errorf("with require_keys = %t, a client without a key got %d, want %d", require, response.StatusCode, want)
		}
	}
}

func TestChangeOpenPortInUse(t *testing.T) {
	srv := startServer(t, config.File{Port: new(0)})
	before := srv.State()
	external := networkURLs(t, before.URL)
	if len(external) == 0 {
		needtest.Missing(t, "needs a network interface")
	}
	other, err := net.Listen("tcp", strings.TrimPrefix(external[0], "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	if summary, err := srv.Change(t.Context(), admin.Change{Open: new(true)}); err == nil {
		t.Errorf("got %q, want an error", summary)
	}
	wantUnchanged(t, srv, before)
	select {
	case err := <-srv.Failed():
		t.Error(err)
	default:
	}
}

// A new name applies immediately.
func TestChangeName(t *testing.T) {
	t.Parallel()
	srv := startServer(t, config.File{})
	changed, stop := srv.Changes()
	defer stop()
	summary := mustChange(t, srv, admin.Change{Name: new("  Küche ")})
	if !strings.Contains(summary, `"Küche"`) {
		t.Errorf("unexpected summary %q", summary)
	}
	apptest.WantSignal(t, changed)
	if o, err := srv.Overview(t.Context()); err != nil || o.Name != "Küche" {
		t.Errorf("overview name = %q, %v, want Küche", o.Name, err)
	}
	if run := readRun(t, srv); run.Name != "Küche" {
		t.Errorf("run file name = %q, want Küche", run.Name)
	}
	for _, name := range []string{"", "\t", "a\x00", strings.Repeat("x", config.MaxNameBytes+1)} {
		before := srv.State()
		if summary, err := srv.Change(t.Context(), admin.Change{Name: &name}); err == nil {
			t.Errorf("%q: got %q, want an error", name, summary)
		}
		wantUnchanged(t, srv, before)
	}
}

func TestLocalReaderHasTheRelaysName(t *testing.T) {
	t.Parallel()
	srv := startServer(t, config.File{Name: new("study")})
	url := readRun(t, srv).URL + "/v1/streams/notes/entries"
	batch := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries([]byte("milk"))}
	response, err := http.Post(url, protocol.MediaType, bytes.NewReader(batch.Append(nil)))
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	response, err = http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()

	var fetches []admin.Fetch
	apptest.Eventually(t, "the relay has noted the fetch", func() bool {
		fetches, err = srv.Fetches(t.Context(), admin.StreamRef{})
		return err == nil && len(fetches) == 1
	})
	if got := fetches[0].Reader(); got != "study" {
		t.Errorf("the reader is %q, want study", got)
	}
}

// Settings from flags or the environment cannot be changed.
func TestChangeOverridden(t *testing.T) {
	folder := t.TempDir()
	srv := startServerWith(t, config.Overrides{
		Name:   config.Override[string]{Value: new("Given"), Origin: admin.OriginFlag},
		Listen: config.Override[config.ListenAddr]{Value: &config.ListenAddr{Addr: config.Loopback}, Origin: admin.OriginEnvironment},
		Folder: admin.Value[string]{Value: folder, Origin: admin.OriginFlag},
	}, config.File{Name: new("Kept"), Open: new(true)})
	before := srv.State()
	for name, c := range map[string]admin.Change{
		"name": {Name: new("New")}, "port": {Port: new(1)}, "open": {Open: new(true)},
	} {
		if summary, err := srv.Change(t.Context(), c); err == nil || !strings.Contains(err.Error(), "is set by") {
			t.Errorf("%s: got %q, %v, want an override error", name, summary, err)
		}
		wantUnchanged(t, srv, before)
	}
}

// Subscribers are signaled until they unsubscribe.
func TestChanges(t *testing.T) {
	t.Parallel()
	srv := startServer(t, config.File{Port: new(0)})
	first, stopFirst := srv.Changes()
	second, stopSecond := srv.Changes()
	defer stopSecond()
	srv.changes.send()
	apptest.WantSignal(t, first)
	apptest.WantSignal(t, second)
	stopFirst()
	select {
	case <-first: // the relay may have signaled before stopFirst
	default:
	}
	srv.changes.send()
	apptest.WantSignal(t, second)
	select {
	case <-first:
		t.Error("got a signal after unsubscribing")
	default:
	}
}

// Desktop settings are saved and applied without touching the listeners.
func TestChangeDesktop(t *testing.T) {
	logs := NewLogBuffer(slog.LevelInfo)
	var out bytes.Buffer
	login := &apptest.LoginEntry{}
	settings := apptest.Settings(t.TempDir(), config.File{Port: new(0)})
	if err := settings.Saved.Write(settings.Folder.Value); err != nil {
		t.Fatal(err)
	}
	srv, err := Start(t.Context(), settings, Options{
		Logger: logs.Logger(&out), Logs: logs, Login: &autostart.Manager{Entry: login, Command: []string{"/opt/hearth", "--minimized"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer srv.Close()
	before, written := srv.State(), len(logs.recent())
	theme, level := admin.ThemeDark, slog.LevelWarn
	summary := []string{
		mustChange(t, srv, admin.Change{Login: new(true)}),
		mustChange(t, srv, admin.Change{Tray: new(true)}),
		mustChange(t, srv, admin.Change{Theme: &theme}),
		mustChange(t, srv, admin.Change{LogLevel: &level}),
	}
	want := []string{"starts in the background", "keeps running in the background", "Theme changed", "level set to WARN"}
	for i := range want {
		if !strings.Contains(summary[i], want[i]) {
			t.Errorf("unexpected summary %q", summary[i])
		}
	}
	v, err := srv.Settings(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	const file = admin.OriginFile
	if diff := cmp.Diff(admin.Desktop{
		Login: admin.Value[bool]{Value: true, Origin: file}, Tray: admin.Value[bool]{Value: true, Origin: file},
		Theme:    admin.Value[admin.Theme]{Value: theme, Origin: file},
		LogLevel: admin.Value[slog.Level]{Value: level, Origin: file},
	}, v.Desktop); diff != "" {
		t.Error(diff)
	}
	saved := readSaved(t, srv)
	if *saved.Theme != theme || *saved.LogLevel != level || !*saved.Tray {
		t.Errorf("unexpected saved settings: %+v", saved)
	}
	wantUnchanged(t, srv, before)
	if lines, err := srv.Log(t.Context()); err != nil || len(lines) != written {
		t.Errorf("got log %v, %v, want no new lines", lines, err)
	}

	login.Err = errors.New("entry is read-only")
	if _, err := srv.Change(t.Context(), admin.Change{Login: new(false)}); !errors.Is(err, login.Err) {
		t.Errorf("got %v, want the entry's error", err)
	}
	odd := admin.Theme("pink")
	if _, err := srv.Change(t.Context(), admin.Change{Theme: &odd}); err == nil {
		t.Error("invalid theme accepted")
	}
}

// Close removes the run file, and the server can be started again.
func TestRestart(t *testing.T) {
	folder := t.TempDir()
	// Simulate a run file left by a crash.
	if err := (attach.RunFile{URL: "http://127.0.0.1:1", PID: 1}).Write(folder); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		srv, err := Start(t.Context(), apptest.Settings(folder, config.File{Port: new(0)}), Options{Logger: apptest.DiscardLogger()})
		if err != nil {
			t.Fatal(err)
		}
		if run := readRun(t, srv); run.PID != os.Getpid() {
			t.Errorf("run file PID = %d, want this process", run.PID)
		}
		url := srv.State().URL
		if err := srv.Close(); err != nil {
			t.Fatal(err)
		}
		apptest.WantReachable(t, url, false)
		if run, err := attach.ReadRunFile(folder); run != nil || err != nil {
			t.Errorf("run file after Close: %+v, %v, want none", run, err)
		}
	}
}

// The window and its watchdog may call Close concurrently; both get the result.
func TestCloseTwice(t *testing.T) {
	t.Parallel()
	srv := startServer(t, config.File{})
	ends := make(chan error, 2)
	for range cap(ends) {
		go func() { ends <- srv.Close() }()
	}
	for range cap(ends) {
		if err := <-ends; err != nil {
			t.Error(err)
		}
	}
}

// A stopped server neither saves a change nor listens again.
func TestChangeAfterClose(t *testing.T) {
	srv := startServer(t, config.File{Port: new(porttest.Reserve(t))})
	before := readSaved(t, srv)
	if err := srv.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := srv.Change(t.Context(), admin.Change{Port: new(porttest.Reserve(t))}); err == nil || !strings.Contains(err.Error(), "stopping") {
		t.Errorf("got %v, want an error that the relay is stopping", err)
	}
	if diff := cmp.Diff(before.Port, readSaved(t, srv).Port); diff != "" {
		t.Errorf("saved port changed:\n%s", diff)
	}
}
