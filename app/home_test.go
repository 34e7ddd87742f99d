package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/discovery"
	"hearth/relay/console"
)

// A port change moves the listener and updates the settings and the run file.
func TestChangePort(t *testing.T) {
	srv := startServer(t, file_{Port: new(freePort(t))})
	old, port := srv.state().URL, freePort(t)
	summary := mustChange(t, srv, console.Change{Port: &port})
	url := fmt.Sprintf("http://127.0.0.1:%d", port)
	if !strings.Contains(summary, url) {
		t.Errorf("unexpected summary %q", summary)
	}
	wantReachable(t, url, true)
	wantReachable(t, old, false)
	if run := readRun(t, srv); run.URL != url || !slices.Equal(run.URLs, []string{url}) {
		t.Errorf("unexpected run file: %+v", run)
	}
	if saved := readSaved(t, srv); saved.Port == nil || *saved.Port != port {
		t.Errorf("unexpected saved settings: %+v", saved)
	}
	wantOrigin(t, srv, func(v console.Values) console.Origin { return v.Port.Origin }, console.OriginFile)
}

// A port that is in use is reported and changes nothing.
func TestChangePortInUse(t *testing.T) {
	srv := startServer(t, file_{Port: new(freePort(t))})
	before := srv.state()
	other, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	port := int(listenerAddr(other).port)
	_, err = srv.Change(t.Context(), console.Change{Port: &port, Name: new("New")})
	if err == nil || !strings.Contains(err.Error(), fmt.Sprintf("port %d is in use", port)) {
		t.Errorf("got %v, want a port-in-use error", err)
	}
	wantUnchanged(t, srv, before)
}

// Opening and closing the relay keeps its port. A closed relay refuses connections from
// the network.
func TestChangeOpen(t *testing.T) {
	srv := startServer(t, file_{Port: new(0)})
	url := srv.state().URL
	external := networkURLs(t, url)
	for _, isOpen := range []bool{true, false, true, false} {
		summary := mustChange(t, srv, console.Change{Open: &isOpen})
		if want := "Only this machine"; strings.HasPrefix(summary, want) == isOpen {
			t.Errorf("open %t: unexpected summary %q", isOpen, summary)
		}
		o, err := srv.Overview(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if o.Open != isOpen || o.URLs[len(o.URLs)-1] != url || (len(o.URLs) > 1) != (isOpen && len(external) > 0) {
			t.Errorf("open %t: overview has Open %t, URLs %v", isOpen, o.Open, o.URLs)
		}
		wantReachable(t, url, true)
		for _, u := range external {
			wantReachable(t, u, isOpen)
		}
		status, err := srv.Neighbourhood(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if quiet := "The relay is for this machine only."; (status.Quiet == quiet) == isOpen {
			t.Errorf("open %t: unexpected network status %+v", isOpen, status)
		}
		if saved := readSaved(t, srv); saved.Open == nil || *saved.Open != isOpen {
			t.Errorf("open %t: unexpected saved settings %+v", isOpen, saved)
		}
	}
}

// If the port is in use on a network address, the relay returns to its old address.
func TestChangeOpenPortInUse(t *testing.T) {
	srv := startServer(t, file_{Port: new(0)})
	before := srv.state()
	external := networkURLs(t, before.URL)
	if len(external) == 0 {
		t.Skip("needs a network interface")
	}
	other, err := net.Listen("tcp", strings.TrimPrefix(external[0], "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	if summary, err := srv.Change(t.Context(), console.Change{Open: new(true)}); err == nil {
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
	srv := startServer(t, file_{})
	changed, stop := srv.Changes()
	defer stop()
	summary := mustChange(t, srv, console.Change{Name: new("  Küche ")})
	if !strings.Contains(summary, `"Küche"`) {
		t.Errorf("unexpected summary %q", summary)
	}
	wantSignal(t, changed)
	if o, err := srv.Overview(t.Context()); err != nil || o.Name != "Küche" {
		t.Errorf("overview name = %q, %v, want Küche", o.Name, err)
	}
	if run := readRun(t, srv); run.Name != "Küche" {
		t.Errorf("run file name = %q, want Küche", run.Name)
	}
	for _, name := range []string{"", "\t", "a\x00", strings.Repeat("x", maxNameBytes+1)} {
		before := srv.state()
		if summary, err := srv.Change(t.Context(), console.Change{Name: &name}); err == nil {
			t.Errorf("%q: got %q, want an error", name, summary)
		}
		wantUnchanged(t, srv, before)
	}
}

// Settings from flags or the environment cannot be changed.
func TestChangeOverridden(t *testing.T) {
	folder := t.TempDir()
	srv := startServerWith(t, overrides{
		name:   override[string]{new("Given"), console.OriginFlag},
		listen: override[listenAddr]{&listenAddr{addr: loopback}, console.OriginEnvironment},
		folder: console.Value[string]{Value: folder, Origin: console.OriginFlag},
	}, file_{Name: new("Kept"), Open: new(true)})
	before := srv.state()
	for name, c := range map[string]console.Change{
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
	srv := startServer(t, file_{Port: new(0)})
	first, stopFirst := srv.Changes()
	second, stopSecond := srv.Changes()
	defer stopSecond()
	srv.changes.send()
	wantSignal(t, first)
	wantSignal(t, second)
	stopFirst()
	srv.changes.send()
	wantSignal(t, second)
	select {
	case <-first:
		t.Error("got a signal after unsubscribing")
	default:
	}
}

// Desktop settings are saved and applied without touching the listeners.
func TestChangeDesktop(t *testing.T) {
	logs := newLogBuffer(slog.LevelInfo)
	var out bytes.Buffer
	login := &loginEntry_{}
	srv, err := start_(t.Context(), settings_(t.TempDir(), file_{Port: new(0)}), options_{
		Logger: logs.logger(&out), Logs: logs, Login: &manager_{login, []string{"/opt/hearth", "--minimized"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer srv.Close()
	before, written := srv.state(), len(logs.recent())
	theme, level := console.ThemeDark, slog.LevelWarn
	summary := []string{
		mustChange(t, srv, console.Change{DesktopChange: console.DesktopChange{Login: new(true)}}),
		mustChange(t, srv, console.Change{DesktopChange: console.DesktopChange{Tray: new(true)}}),
		mustChange(t, srv, console.Change{DesktopChange: console.DesktopChange{Theme: &theme}}),
		mustChange(t, srv, console.Change{DesktopChange: console.DesktopChange{LogLevel: &level}}),
	}
	want := []string{"starts in the tray", "keeps running in the tray", "Theme changed", "level set to WARN"}
	for i := range want {
		if !strings.Contains(summary[i], want[i]) {
			t.Errorf("unexpected summary %q", summary[i])
		}
	}
	v, err := srv.Settings(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	const file = console.OriginFile
	if diff := cmp.Diff(console.Desktop{
		Login: console.Value[bool]{Value: true, Origin: file}, Tray: console.Value[bool]{Value: true, Origin: file},
		Theme:    console.Value[console.Theme]{Value: theme, Origin: file},
		LogLevel: console.Value[slog.Level]{Value: level, Origin: file},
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

	login.err = errors.New("entry is read-only")
	if _, err := srv.Change(t.Context(), console.Change{DesktopChange: console.DesktopChange{Login: new(false)}}); !errors.Is(err, login.err) {
		t.Errorf("got %v, want the entry's error", err)
	}
	odd := console.Theme("pink")
	if _, err := srv.Change(t.Context(), console.Change{DesktopChange: console.DesktopChange{Theme: &odd}}); err == nil {
		t.Error("invalid theme accepted")
	}
}

// loginEntry is an in-memory autostart entry.
type loginEntry_ struct {
	command []string
	err     error
}

func (e *loginEntry_) read() ([]string, error) { return e.command, e.err }

func (e *loginEntry_) write(command []string) error { e.command = command; return e.err }

func (e *loginEntry_) remove() error { e.command = nil; return e.err }

// Close removes the run file, and the server can be started again.
func TestRestart(t *testing.T) {
	folder := t.TempDir()
	// Simulate a run file left by a crash.
	if err := (runFile{URL: "http://127.0.0.1:1", PID: 1}).write(folder); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		srv, err := start_(t.Context(), settings_(folder, file_{Port: new(0)}), options_{Logger: discardLogger()})
		if err != nil {
			t.Fatal(err)
		}
		if run := readRun(t, srv); run.PID != os.Getpid() {
			t.Errorf("run file PID = %d, want this process", run.PID)
		}
		url := srv.state().URL
		if err := srv.Close(); err != nil {
			t.Fatal(err)
		}
		wantReachable(t, url, false)
		if run, err := readRunFile(folder); run != nil || err != nil {
			t.Errorf("run file after Close: %+v, %v, want none", run, err)
		}
	}
}

// The window and its watchdog may call Close concurrently; both get the result.
func TestCloseTwice(t *testing.T) {
	srv := startServer(t, file_{})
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

// startServer starts a server with the given settings file.
func startServer(t *testing.T, saved file_) *server_ {
	t.Helper()
	return startServerWith(t, settings_(t.TempDir(), saved).overrides, saved)
}

func settings_(folder string, saved file_) settings {
	return settings{overrides{folder: console.Value[string]{Value: folder, Origin: console.OriginFlag}}, saved}
}

func startServerWith(t *testing.T, o overrides, saved file_) *server_ {
	t.Helper()
	if saved.Port == nil && o.listen.value == nil {
		saved.Port = new(freePort(t)) // the default port may be in use
	}
	if err := saved.write(o.folder.Value); err != nil {
		t.Fatal(err)
	}
	s, err := load(o)
	if err != nil {
		t.Fatal(err)
	}
	srv, err := start_(t.Context(), s, options_{Logger: discardLogger()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := srv.Close(); err != nil {
			t.Error(err)
		}
	})
	return srv
}

func discardLogger() *slog.Logger { return slog.New(slog.DiscardHandler) }

func mustChange(t *testing.T, srv *server_, c console.Change) string {
	t.Helper()
	summary, err := srv.Change(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return summary
}

// freePort returns a loopback port that is currently unused.
func freePort(t *testing.T) int {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return int(listenerAddr(l).port)
}

// networkURLs returns the non-loopback URLs of a wildcard listener on url's port.
func networkURLs(t *testing.T, url string) []string {
	t.Helper()
	var p listenAddr
	if err := p.UnmarshalText([]byte(strings.TrimPrefix(url, "http://"))); err != nil {
		t.Fatal(err)
	}
	all := clientURLs([]listenAddr{{port: p.port}}, nil, discovery.Options{})
	return all[:len(all)-1]
}

// wantReachable checks that a relay responds at url or, if want is false, that the
// connection is refused.
func wantReachable(t *testing.T, url string, want bool) {
	t.Helper()
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/v1/limits", http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	response, err := client.Do(request)
	if err != nil {
		if want || !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("%s: %v", url, err)
		}
		return
	}
	defer response.Body.Close()
	if _, err := io.Copy(io.Discard, response.Body); err != nil {
		t.Error(err)
	}
	if !want || response.StatusCode != http.StatusOK {
		t.Errorf("%s: unexpected response %s", url, response.Status)
	}
}

func wantSignal(t *testing.T, changed <-chan struct{}) {
	t.Helper()
	select {
	case <-changed:
	case <-time.After(timeout):
		t.Error("timed out waiting for a change signal")
	}
}

func wantOrigin(t *testing.T, srv *server_, of func(console.Values) console.Origin, want console.Origin) {
	t.Helper()
	v, err := srv.Settings(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got := of(v); got != want {
		t.Errorf("origin = %s, want %s", got, want)
	}
}

// wantUnchanged checks that the listener, run file and settings file are unchanged.
func wantUnchanged(t *testing.T, srv *server_, before runFile) {
	t.Helper()
	wantReachable(t, before.URL, true)
	if run := readRun(t, srv); run.URL != before.URL || run.Name != before.Name || run.Open != before.Open {
		t.Errorf("run file = %+v, want %+v", run, before)
	}
	srv.mu.Lock()
	defer srv.mu.Unlock()
	data, err := os.ReadFile(filepath.Join(srv.settings.folder.Value, fileName))
	if err != nil {
		t.Fatal(err)
	}
	saved, err := parseFile(data)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprint(networkFields(saved)), fmt.Sprint(networkFields(srv.settings.saved)); got != want {
		t.Errorf("saved settings = %s, want %s", got, want)
	}
}

// networkFields dereferences the name, port and open settings for comparison.
func networkFields(k file_) []any {
	var all []any
	if k.Name != nil {
		all = append(all, "name", *k.Name)
	}
	if k.Port != nil {
		all = append(all, "port", *k.Port)
	}
	if k.Open != nil {
		all = append(all, "open", *k.Open)
	}
	return all
}

func readRun(t *testing.T, srv *server_) runFile {
	t.Helper()
	run, err := readRunFile(srv.settings.folder.Value)
	if err != nil || run == nil {
		t.Fatalf("no run file: %v", err)
	}
	return *run
}

func readSaved(t *testing.T, srv *server_) file_ {
	t.Helper()
	saved, err := readFile(srv.settings.folder.Value)
	if err != nil {
		t.Fatal(err)
	}
	return saved
}
