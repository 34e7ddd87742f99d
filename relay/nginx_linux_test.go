package relay_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/coder/websocket"

	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/relaytest"
)

// nginxConfig takes a socket path and a location block. The Test-Client header sets the
// client address that nginx sees.
const nginxConfig = `daemon off; master_process off; pid nginx.pid; events {}
http {
	access_log off;
	client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
	set_real_ip_from unix:; real_ip_header Test-Client;
	server { listen unix:%s; %s }
}`

// startNginx runs nginx with the configuration in docs/relay/remote-access.md. It returns a client that
// sends every request there.
func startNginx(t *testing.T, upstream string) *http.Client {
	t.Helper()
	program := needtest.Program(t, "nginx")
	page, err := os.ReadFile("../docs/relay/remote-access.md")
	if err != nil {
		t.Fatal(err)
	}
	_, location, _ := strings.Cut(string(page), "```nginx")
	location, _, _ = strings.Cut(location, "```")
	location = strings.Replace(location, "http://127.0.0.1:2451", upstream, 1)
	dir := t.TempDir()
	socket, config := filepath.Join(dir, "socket"), filepath.Join(dir, "nginx.conf")
	if err := os.WriteFile(config, fmt.Appendf(nil, nginxConfig, socket, location), 0o600); err != nil {
		t.Fatal(err)
	}
	nginx := exec.CommandContext(t.Context(), program, "-p", dir, "-c", config, "-e", "stderr")
	nginx.Stderr = t.Output()
	if err := nginx.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = nginx.Wait() }) // killed by the context
	dial := func(context.Context, string, string) (net.Conn, error) {
		for {
			if conn, err := net.Dial("unix", socket); err == nil || t.Context().Err() != nil {
				return conn, err
			}
			time.Sleep(10 * time.Millisecond) // nginx is starting
		}
	}
	return &http.Client{Transport: &http.Transport{DialContext: dial}, Timeout: time.Minute}
}

func TestNginx(t *testing.T) {
	const site, api = "http://home.example.com", "/hearth/reflex/v1"
	srv := relaytest.StartWith(t, t.TempDir(), relay.Options{
		Hosts: []string{"home.example.com"}, TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")},
	})
	client := startNginx(t, srv.URL)
	header := http.Header{
		"Test-Client": {"192.168.1.7"}, "Origin": {site},
		"X-Forwarded-For": {"127.0.0.1"}, // nginx must replace it
		"Content-Type":    {"application/json"}, "Accept": {"application/json, text/event-stream"},
	}
	expect := func(method, path, body string, status int, want string) http.Header {
		t.Helper()
		request, err := http.NewRequestWithContext(t.Context(), method, site+path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header = header.Clone()
		response, err := client.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		var got []byte
		if want != "" {
			got, err = io.ReadAll(response.Body)
		}
		if err != nil || response.StatusCode != status || !strings.Contains(string(got), want) {
			t.Fatalf("%s %s: got %d %.200q, %v; want %d %q", method, path, response.StatusCode, got, err, status, want)
		}
		return response.Header
	}

	expect("GET", api+"/streams/s/events", "", 403, "") // not taken for loopback
	srv.SetOpen(true)
	expect("POST", api+"/streams/s/events", `{"type":"first"}`+strings.Repeat(" ", 2<<20), 200, `"seq":1`)
	srv.Publish(t, "s", "second")

	link := expect("GET", api+"/streams/s/events?limit=1", "", 200, "first").Get("Link")
	next, _, _ := strings.Cut(strings.TrimPrefix(link, "<"), ">")
	expect("GET", next, "", 200, "second")
	expect("GET", api+"/openapi.json", "", 200, `"url": "`+api+`"`)

	socket, _, err := websocket.Dial(t.Context(), site+api+"/streams/s/live", &websocket.DialOptions{
		HTTPClient: client, HTTPHeader: header, Subprotocols: []string{"reflexr.v1"},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = socket.CloseNow() }()
	if err := socket.Write(t.Context(), websocket.MessageText, []byte(`{"type":"hello","protocol":"reflexr.v1"}`)); err != nil {
		t.Fatal(err)
	}
	if _, frame, err := socket.Read(t.Context()); err != nil || !strings.Contains(string(frame), "welcome") {
		t.Errorf("got frame %q, %v; want a welcome", frame, err)
	}

	const initialize = `{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"protocolVersion":"2025-11-25"}}`
	header.Set("Mcp-Session-Id", expect("POST", "/hearth/mcp", initialize, 200, "serverInfo").Get("Mcp-Session-Id"))
	expect("GET", "/hearth/mcp", "", 200, "") // a buffered event stream sends no headers
}
