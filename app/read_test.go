package main

import (
	"bytes"
	"context"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/internal/testutil/porttest"
	"hearth/relay/client"
)

// serveFolder runs a relay on a new data folder until the test ends.
func serveFolder(t *testing.T) (folder, relayURL string) {
	t.Helper()
	folder = t.TempDir()
	srv, err := server.Start(context.WithoutCancel(t.Context()), apptest.Settings(folder, config.File{Port: new(porttest.Reserve(t))}), server.Options{Logger: apptest.DiscardLogger()})
	check(t, err)
	t.Cleanup(func() { _ = srv.Close() })

	runFile, err := attach.ReadRunFile(folder)
	check(t, err)
	return folder, runFile.URL
}

// The output is the same through the relay's scan and through the events API.
func TestRead(t *testing.T) {
	folder, relayURL := serveFolder(t)
	notes, err := client.Open(t.Context(), client.Options{
		Relay: client.Relay{URL: relayURL}, Stream: "notes", Passphrase: "first", Create: true,
		KDF: client.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1}, DisableCompression: true,
		Initial: [][]byte{[]byte(strings.Repeat("x", 300_000) + "end"), []byte(`{"buy":"Müsli"}`), []byte("\x00\x1b")},
	})
	check(t, err)
	check(t, notes.ChangePassphrase(t.Context(), "changed"))
	check(t, notes.Close())
	t.Chdir(t.TempDir())
	check(t, os.WriteFile("right", []byte("\uFEFFchanged\r\n"), 0o600))
	check(t, os.WriteFile("wrong", []byte("wrong"), 0o600))

	runInFolder(folder, `publish house {"type":"entry","room":"attic","c":-1.5}`)
	for range 2 {
		runInFolder(folder, `publish house {"events":[`+strings.Repeat(`{"event":{"type":"a"}},`, 600)+`{"event":{"type":"b"}}]}`)
	}

	runInFolder(folder, "append log took=150")
	oldFolder, _ := withoutScan(t, folder)

	const attic = `{"type":"entry","room":"attic","c":-1.5}` + "\n"
	const unlocked = "notes --passphrase-file right "
	for _, test := range []struct {
		args string
		code int
		want string
	}{
		{"house --match ATTIC --match room", exitOK, "^" + attic + "$"},
		{"house --match attic --last 5 --since 2h --until now", exitOK, "^" + attic + "$"},
		{"house --match b --json", exitOK, `^{"seq":602,.*\n{"seq":1203,.*\n$`},
		{"house --match attic --csv", exitOK, `"room","c"\r\n1,.*,"entry","owner","attic",-1.5\r\n$`},
		{"house --after 1,202", exitOK, `^{"type":"b"}\n$`},
		{"house --last 2", exitOK, `^{"type":"a"}\n{"type":"b"}\n$`},
		{"house --last 0", exitOK, "^$"},
		{"house --after 9999", exitOK, `^warning: stream "house" ends at 1203, before position 9999.*\n$`},
		{"house --after 1203", exitOK, "^$"},
		{"house --since 2200-01-01", exitOK, `^warning: --since .* is in the future\n$`},
		{"house --search attic --since -1h", exitOK, "^" + attic + "$"},
		{"house --search c>1,5", exitOK, `^warning: .*number.*\n$`},
		{`house --match "room":"att"`, exitOK, "^warning: .*--search.*\n" + attic + "$"},
		{"house --until 2h", exitOK, "^$"},
		{"house --stats c --until 2h --json", exitOK, "^warning: nothing matches"},
		{"house --stats c --search c<0 --group-by room --csv", exitOK, `\n"attic",,1,-1.5,-1.5,-1.5,,,0\r\n$`},
		{"house --stats room", exitOK, `^warning: skipped 1 value .*"attic"\nCOUNT .* MEAN OVER TIME +SKIPPED\n0 +- +- +- +- +1\n$`},
		{"log --stats took", exitOK, `^warning: "took" is in name=value pairs`},
		{"house --changes type --group-by room --json", exitOK, `^{"seq":1,.*null,"cut":null}\n{"seq":2,.*\d,"cut":null}\n{"seq":602,.*\n{"seq":603,.*\n{"seq":1203,.*null,"cut":null}\n$`},
		{unlocked + "--last 2", exitOK, `^{"buy":"Müsli"}\n\x00\x1b\n$`},
		{unlocked + "--match end", exitOK, `^x+end\n$`},
		{unlocked + "--after 2 --json", exitOK, `^{"seq":3,.*"json":{"buy":"Müsli"}}\n.*"base64":"ABs="}\n$`},
		{"notes", exitError, "--passphrase-file"},
		{"notes --passphrase-file wrong", exitError, "wrong passphrase"},
		{"house --passphrase-file right", exitError, "not encrypted"},
		{"house --space other", exitError, `"house" not found in space "other"`},
		{"house --since=", exitError, "--since: "},
		{"house --since 1h --until 2h", exitError, "is before --since"},
		{"house --match " + strings.Repeat("a", 1001), exitError, "longer than 1000"},
		{"house --since --json", exitUsage, "missing value"},
		{"house --search a --match a", exitUsage, "together"},
		{"house --follow --csv", exitUsage, "together"},
		{"house --follow --until now", exitUsage, "together"},
		{"house --cursor-file c --until now", exitUsage, "together"},
		{"house --json --csv", exitUsage, "together"},
		{"notes --stats c", exitError, "--passphrase-file"},
		{"house --stats c --changes c", exitUsage, "together"},
		{"house --stats c --follow", exitUsage, "together"},
		{"house --stats c --last 1", exitUsage, "together"},
		{"house --stats c --csv --columns c", exitUsage, "together"},
		{"house --changes c --latest-by room", exitUsage, "together"},
		{"house --changes c --cursor-file c", exitUsage, "together"},
		{"house --changes c --per day", exitUsage, "--per needs --stats"},
		{"house --stats c --per week", exitUsage, "must be one of"},
		{"house --group-by room", exitUsage, "--group-by needs"},
		{"house --stats=", exitUsage, "one field"},
		{"house --stats c --group-by a --group-by b", exitUsage, "one field"},
	} {
		got, code := runInFolder(folder, "read "+test.args)
		if code != test.code || !regexp.MustCompile(test.want).MatchString(got) {
			t.Errorf("%s: exit code %d, output %.300q", test.args, code, got)
		}

		old, oldCode := runInFolder(oldFolder, "read "+test.args)
		if oldCode != code || code == exitOK && old != got {
			t.Errorf("%s without the scan: exit code %d, output %.300q", test.args, oldCode, old)
		}
	}
}

// After a passphrase change, only the first command fetches the entries that follow the change.
func TestChangedPassphraseIsSearchedOnce(t *testing.T) {
	folder, relayURL := serveFolder(t)
	diary, err := client.Open(t.Context(), client.Options{
		Relay: client.Relay{URL: relayURL}, Stream: "diary", Passphrase: "first", Create: true,
		KDF: client.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1}, DisableCompression: true,
	})
	check(t, err)
	defer diary.Close()

	// Large entries lie on both sides of each key entry.
	t.Chdir(t.TempDir())
	passphrases := []string{"second", "third"}
	items := slices.Repeat([][]byte{make([]byte, 200)}, 1500)
	check(t, diary.Push(items...))
	check(t, diary.Flush(t.Context()))
	for _, passphrase := range passphrases {
		check(t, os.WriteFile(passphrase, []byte(passphrase), 0o600))
		check(t, diary.ChangePassphrase(t.Context(), passphrase))
		check(t, diary.Push(items...))
		check(t, diary.Flush(t.Context()))
	}

	linked, received := withoutScan(t, folder)
	fetch := func(args, passphrase string) int64 {
		t.Helper()
		received.Store(0)
		out, code := runInFolder(linked, args+" --passphrase-file "+passphrase)
		if code != exitOK {
			t.Fatalf("%s: exit code %d, output %.300q", args, code, out)
		}
		return received.Load()
	}

	const limit = 100_000
	const idleRead = "read diary --cursor-file cursor --last 0"
	for _, passphrase := range passphrases {
		if n := fetch(idleRead, passphrase); n <= limit {
			t.Fatalf("the search for the %s passphrase has fetched only %d bytes", passphrase, n)
		}
	}
	for _, args := range []string{idleRead, "append diary x", "follow diary --once --last 0"} {
		for _, passphrase := range passphrases {
			if n := fetch(args, passphrase); n > limit {
				t.Errorf("%s with the %s passphrase has fetched %d bytes, want at most %d", args, passphrase, n, limit)
			}
		}
	}
}

// countingListener counts the bytes that its connections send.
type countingListener struct {
	net.Listener
	sent *atomic.Int64
}

func (l countingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return countingConn{conn, l.sent}, nil
}

type countingConn struct {
	net.Conn
	sent *atomic.Int64
}

func (c countingConn) Write(p []byte) (int, error) {
	c.sent.Add(int64(len(p)))
	return c.Conn.Write(p)
}

// startAltered starts a relay on whose disk the second of three entries has changed, in the
// streams "notes" and "house". It returns the data folder.
func startAltered(t *testing.T) string {
	t.Helper()
	folder := t.TempDir()
	settings := apptest.Settings(folder, config.File{Port: new(porttest.Reserve(t))})
	options := server.Options{Logger: apptest.DiscardLogger()}

	srv, err := server.Start(t.Context(), settings, options)
	check(t, err)
	for _, text := range []string{"first", "pay_100", "last"} {
		runInFolder(folder, "append notes "+text)
		runInFolder(folder, `publish house {"type":"`+text+`"}`)
	}
	check(t, srv.Close())

	database := filepath.Join(folder, "hearth.db")
	data, err := os.ReadFile(database)
	check(t, err)
	check(t, os.WriteFile(database, bytes.ReplaceAll(data, []byte("pay_100"), []byte("pay_900")), 0o600))

	srv, err = server.Start(t.Context(), settings, options)
	check(t, err)
	t.Cleanup(func() { srv.Close() })
	return folder
}

// An altered entry or event is not printed, although no verification has found it yet.
func TestReadAltered(t *testing.T) {
	for _, test := range []struct {
		linked bool
		args   string
		code   int
		want   string
	}{
		{true, "read --after 2", exitOK, "last"},
		{true, "read", exitError, "corrupt"},
		{true, "read --after 1 --last 2 --csv", exitError, "corrupt"},
		{false, "read --match last", exitOK, "last"},
		{false, "read --match pay", exitError, "corrupt at position 2"},
		{false, "follow --once", exitError, "corrupt"},
	} {
		folder := startAltered(t) // a relay remembers the damage that it has found
		if test.linked {
			folder, _ = withoutScan(t, folder)
		}

		for _, stream := range []string{"notes", "house"} {
			got, code := runInFolder(folder, test.args+" "+stream)
			if code != test.code || !strings.Contains(got, test.want) || strings.Contains(got, "pay_900") {
				t.Errorf("%s %s: exit code %d, output %q; want %d and %q", test.args, stream, code, got, test.code, test.want)
			}
		}
	}
}

// An event that changes on its way from the relay is not printed either.
func TestReadAlteredInTransit(t *testing.T) {
	folder := t.TempDir()
	settings := apptest.Settings(folder, config.File{Port: new(porttest.Reserve(t))})
	srv, err := server.Start(t.Context(), settings, server.Options{Logger: apptest.DiscardLogger()})
	if err != nil {
		t.Fatal(err)
	}
	defer srv.Close()
	for _, text := range []string{"first", "pay_100", "last"} {
		runInFolder(folder, `publish house {"type":"`+text+`"}`)
	}

	linked, _ := behindProxy(t, folder, func(relay http.Handler) http.Handler {
		return hideScan(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			response := httptest.NewRecorder()
			relay.ServeHTTP(response, r)
			maps.Copy(w.Header(), response.Header())
			w.WriteHeader(response.Code)
			w.Write(bytes.ReplaceAll(response.Body.Bytes(), []byte("pay_100"), []byte("pay_900")))
		}))
	})
	for args, want := range map[string]string{
		"read house":                          "corrupt: positions 1 to 3",
		"read house --after 1 --last 2 --csv": "corrupt: positions 2 to 3",
	} {
		got, code := runInFolder(linked, args)
		if code != exitError || !strings.Contains(got, want) || strings.Contains(got, "pay_900") {
			t.Errorf("%s: exit code %d, output %q; want %q", args, code, got, want)
		}
	}
}

// runInFolder runs a command on a data folder, and returns its output and exit code.
func runInFolder(folder, args string) (string, int) {
	var out strings.Builder
	code := run(append(strings.Fields(args), "--data", folder), &out, &out)
	return out.String(), code
}

// withoutScan returns a data folder whose run file leads to the relay of folder, but without the scan.
// received counts the bytes that commands on that folder receive.
func withoutScan(t *testing.T, folder string) (other string, received *atomic.Int64) {
	t.Helper()
	return behindProxy(t, folder, hideScan)
}

func hideScan(relay http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", relay)
	mux.HandleFunc("/admin/scan", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"code":"not_found"}`, http.StatusNotFound)
	})
	return mux
}

// behindProxy is like withoutScan, but wrap decides what happens on the way to the relay.
func behindProxy(t *testing.T, folder string, wrap func(relay http.Handler) http.Handler) (other string, received *atomic.Int64) {
	t.Helper()
	runFile, err := attach.ReadRunFile(folder)
	if err != nil {
		t.Fatal(err)
	}
	target, err := url.Parse(runFile.URL)
	if err != nil {
		t.Fatal(err)
	}

	relay := &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(target) }}
	received = new(atomic.Int64)
	proxy := httptest.NewUnstartedServer(wrap(relay))
	proxy.Listener = countingListener{proxy.Listener, received}
	proxy.Start()
	t.Cleanup(proxy.Close)

	other = t.TempDir()
	apptest.LockFolder(t, other)
	runFile.URL = proxy.URL
	if err := runFile.Write(other); err != nil {
		t.Fatal(err)
	}
	return other, received
}

// check ends the test if err is not nil.
func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
