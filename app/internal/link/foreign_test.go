package link

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/coder/websocket"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/discovery/locate"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

const pageOrigin = "https://page.example"

// pageSocket is a web page's socket to the stream "notes".
type pageSocket struct {
	*websocket.Conn
	ctx context.Context
}

func dialAsPage(t *testing.T, l *Link) pageSocket {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), apptest.Timeout)
	t.Cleanup(cancel)
	c, _, err := websocket.Dial(ctx, l.State().URL+"/reflex/v1/streams/notes/live", &websocket.DialOptions{HTTPHeader: http.Header{"Origin": {pageOrigin}}})
	check(t, err)
	t.Cleanup(func() { c.CloseNow() })
	c.SetReadLimit(-1)
	return pageSocket{c, ctx}
}

func followAsPage(t *testing.T, l *Link, key string) pageSocket {
	t.Helper()
	s := dialAsPage(t, l)
	hello := `{"protocol":"reflexr.v1","key":"` + key + `"}`
	check(t, s.Write(s.ctx, websocket.MessageText, []byte(strings.Replace(hello, `,"key":""`, "", 1))))
	return s
}

// until returns the first message that contains text, or the close code.
func (s pageSocket) until(text string) response {
	for {
		_, message, err := s.Read(s.ctx)
		if err != nil {
			return response{status: int(websocket.CloseStatus(err)), body: err.Error()}
		}
		if strings.Contains(string(message), text) {
			return response{status: http.StatusOK}
		}
	}
}

func doAsPage(t *testing.T, l *Link, key, path, body string) response {
	header := []string{"Origin", pageOrigin, "Content-Type", protocol.MediaType}
	if key != "" {
		header = append(header, "Authorization", "Bearer "+key)
	}
	return do(t, l, path, body, header...)
}

func TestForeignOriginThroughLink(t *testing.T) {
	t.Parallel()
	srv := startRelay(t, t.TempDir(), 0)
	p, err := srv.StartPairing(t.Context(), admin.PairingRequest{Admin: true})
	check(t, err)
	c, err := Pair(t.Context(), t.TempDir(), p.Code, srv.State().URL, locate.OwnRelay{})
	check(t, err)
	l := startLink(t, c, config.File{})

	writer, err := srv.AddKey(t.Context(), admin.KeyRequest{Name: "writer", Space: "app"})
	check(t, err)
	reader, err := srv.AddKey(t.Context(), admin.KeyRequest{Name: "reader", Space: "app", Access: admin.AccessRead})
	check(t, err)
	unknown, _ := access.NewKey()

	const entries = "/v1/streams/notes/entries"
	batch := string(protocol.Batch{Entries: protocol.NewEntries([]byte(strings.Repeat("abc", 100_000)))}.Append(nil))
	for _, tt := range []struct {
		key                 string
		write, read, follow int
	}{
		{writer.Secret, 200, 200, 200},
		{reader.Secret, 403, 200, 200},
		{"", 401, 401, 4401},
		{unknown, 401, 401, 4401},
		{l.token, 401, 401, 4401},
		{l.adminToken, 401, 401, 4401},
		{c.AdminKey, 401, 401, 4401},
	} {
		doAsPage(t, l, tt.key, entries, batch).want(t, tt.write, "")
		followAsPage(t, l, tt.key).until("YWJj").want(t, tt.follow, "")

		r := doAsPage(t, l, tt.key, entries, "")
		r.want(t, tt.read, "")
		if got := r.header.Values("Access-Control-Allow-Origin"); len(got) != 1 || got[0] != pageOrigin {
			t.Errorf("allowed origins: %q", got)
		}

		for _, path := range []string{"/admin/keys", "/device", "/mcp", "/health", "/recovery/v1", eventsPath} {
			doAsPage(t, l, tt.key, path, "").want(t, http.StatusForbidden, "origin")
		}
	}

	s := followAsPage(t, l, writer.Secret)
	check(t, s.Write(s.ctx, websocket.MessageText, []byte(`{}`)))
	s.until("never").want(t, 4403, "may only follow")

	s = followAsPage(t, l, writer.Secret)
	s.until("replay_complete").want(t, http.StatusOK, "")
	check(t, srv.RevokeKey(t.Context(), writer.ID))
	s.until("never").want(t, 4401, "revoked")
}

// An earlier relay would give a page all the rights of its key, or list each refusal.
func TestForeignOriginReachesNoEarlierRelay(t *testing.T) {
	t.Parallel()
	l := startLink(t, startServer(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v1/limits" {
			t.Errorf("the relay got %s", r.URL)
		}
	}), config.File{})
	key, _ := access.NewKey()

	doAsPage(t, l, "", "/v1/wait", "").want(t, http.StatusUnauthorized, "needs an access key")
	doAsPage(t, l, key, "/v1/wait", "").want(t, http.StatusForbidden, "update the relay")
	followAsPage(t, l, "").until("welcome").want(t, 4401, "needs an access key")
	followAsPage(t, l, key).until("welcome").want(t, 4403, "update the relay")

	closed := make(chan response, 17)
	for range cap(closed) {
		s := dialAsPage(t, l)
		go func() { closed <- s.until("never") }()
	}
	(<-closed).want(t, int(websocket.StatusTryAgainLater), "too many")
}
