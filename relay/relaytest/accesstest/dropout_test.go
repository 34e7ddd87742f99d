package accesstest

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/protocol"
)

// drop sends a request whose body ends after part, and waits until the relay has closed the connection.
func (f fixture) drop(target, part string, length int, h http.Header) {
	f.t.Helper()
	host := strings.TrimPrefix(f.URL, "http://")
	conn, err := net.Dial("tcp", host)
	f.check(err)
	defer conn.Close()

	var request strings.Builder
	fmt.Fprintf(&request, "%s HTTP/1.1\r\nHost: %s\r\nContent-Length: %d\r\n", target, host, length)
	f.check(h.Write(&request))
	_, err = io.WriteString(conn, request.String()+"\r\n"+part)
	f.check(err)
	f.check(conn.(*net.TCPConn).CloseWrite())

	_, err = io.Copy(io.Discard, conn)
	f.check(err)
}

func TestDropoutBlamesNoApp(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	f.want(f.do("", "POST "+notes, batch("first")), 200, "")
	blob := "/blobs/v1/streams/notes/" + f.Stream(t, "notes").Identity + "/" + strings.Repeat("a", 64)

	for target, mediaType := range map[string]string{
		"POST " + notes:               protocol.MediaType,
		"PUT " + blob:                 "application/octet-stream",
		"POST " + house + "/events":   "application/json",
		"POST " + house + "/commands": "application/json",
		"POST /reflex/v1/definitions": "application/json",
		"POST " + house + "/claims":   "application/json",
		"PUT /reflex/v1/types/ring":   "application/json",
		"POST /mcp":                   "application/json",
	} {
		f.drop(target, "{", 100, header(f.OwnerToken(), "Content-Type", mediaType, "Accept", "application/json, text/event-stream"))

		r := f.refusals()[0]
		e := refusal.Explain(r)
		if r.Method != strings.Fields(target)[0] || r.Times != 1 || !e.Routine || !strings.Contains(e.What, "connection dropped") {
			t.Errorf("%s: got %+v for %+v", target, e, r)
		}
	}
	if list := f.refusals(); len(list) != 8 {
		t.Errorf("got %d rows, want one for each request", len(list))
	}
}

// A hook's sender may not retry, so its dropout is not routine.
func TestHookDropoutBlamesNetwork(t *testing.T) {
	f := start(t, t.TempDir(), relay.Options{})
	compressed := f.compress("the door is open")

	for _, test := range []struct {
		name, encoding, part string
		length               int
		advice               string
	}{
		{"plain", "identity", "the door", 100, "network"},
		{"gzip-header", "gzip", compressed[:4], len(compressed), "network"},
		{"gzip-data", "gzip", compressed[:15], len(compressed), "network"},
		{"complete-request", "gzip", compressed[:15], 15, "Check the body"},
	} {
		path := f.addHook(admin.HookSpec{Name: test.name})
		f.drop("POST "+path, test.part, test.length, header("", "Content-Encoding", test.encoding))

		r := f.refusals()[0]
		if e := refusal.Explain(r); r.Hook != test.name || e.Routine || !strings.Contains(e.Advice, test.advice) {
			t.Errorf("%s: got %+v for %+v", test.name, e, r)
		}
	}
}
