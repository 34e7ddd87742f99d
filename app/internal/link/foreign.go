package link

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/coder/websocket"

	"hearth/internal/connect/certs"
	"hearth/internal/connect/netkit"
	"hearth/relay/access"
	"hearth/relay/admin/computer"
	"hearth/relay/automation"
	"hearth/relay/automation/eventhttp"
	"hearth/relay/protocol"
)

const (
	// foreignOrigin replaces the origin of a foreign page, so that the relay confines the page
	// even if its own allowed_origins list it.
	foreignOrigin = "https://page.hearth.invalid"

	// unreachableForPage names no relay or address, because any website may read it.
	unreachableForPage = `the link cannot reach the relay: run "hearth status" on this computer`

	// helloTimeout and the close codes match those of the relay.
	helloTimeout                       = 10 * time.Second
	closeBadHello websocket.StatusCode = 4400
	closeNoHello  websocket.StatusCode = 4408
)

// closeCodes maps the refusals of admitForeign to close codes.
var closeCodes = map[protocol.Code]websocket.StatusCode{
	protocol.Unauthorized:  4401,
	protocol.OriginRefused: 4403,
	protocol.Busy:          websocket.StatusTryAgainLater,
}

// serveForeign serves a web page of an unlisted origin. The page gets none of the link's keys.
func (l *Link) serveForeign(w http.ResponseWriter, r *http.Request) {
	if strings.HasPrefix(r.URL.Path, eventhttp.Prefix) { // the guard admits only live sockets
		l.serveForeignSocket(w, r)
		return
	}

	key := strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
	s, problem := l.admitForeign(key)
	if problem != nil {
		refuse(w, r, problem.Code, problem.Message)
		return
	}
	l.forward(w, r, s, []string{"Bearer " + key})
}

// admitForeign returns the connection for a page that sent key. It checks only the key's form,
// which no token has. The relay checks the key.
func (l *Link) admitForeign(key string) (*status, *protocol.Problem) {
	if _, ok := access.DigestOf(key); !ok {
		return nil, &protocol.Problem{Code: protocol.Unauthorized, Message: access.PageNeedsKey}
	}

	<-l.checked
	switch s := l.status.Load(); {
	case s.Status == computer.LinkRevoked:
		return nil, &protocol.Problem{Code: protocol.Unauthorized, Message: "the relay refuses this computer's link: pair it again"}
	case s.Status != computer.LinkConnected:
		l.recheckIfUnreachable()
		return nil, &protocol.Problem{Code: protocol.Busy, Message: unreachableForPage}
	case !s.report.ServesPages:
		return nil, &protocol.Problem{Code: protocol.OriginRefused, Message: "the relay is too old to serve web pages by key: update the relay"}
	default:
		return s, nil
	}
}

// serveForeignSocket reads a page's hello, and connects the page to the relay if it has a key.
func (l *Link) serveForeignSocket(w http.ResponseWriter, r *http.Request) {
	protocols := []string{automation.Protocol}
	page, err := websocket.Accept(w, r, &websocket.AcceptOptions{
		Subprotocols:       protocols,
		InsecureSkipVerify: true, // the guard has checked the origin
	})
	if err != nil {
		return // Accept has responded
	}
	defer page.CloseNow() //nolint:errcheck // only releases the library's resources

	frame, err := l.readHello(r.Context(), page)
	if err != nil {
		return
	}
	hello, err := automation.DecodeHello(frame)
	if err != nil {
		_ = page.Close(closeBadHello, "invalid hello")
		return
	}
	s, problem := l.admitForeign(hello.Key)
	if problem != nil {
		_ = page.Close(closeCodes[problem.Code], problem.Message)
		return
	}

	s.upstream.active.Add(1)
	defer s.upstream.active.Add(-1)

	ctx := s.upstream.ctx
	relay, _, err := websocket.Dial(ctx, "https://"+certs.IdentityName+r.URL.RequestURI(), &websocket.DialOptions{ //nolint:bodyclose // Dial closes it
		HTTPClient:   &http.Client{Transport: s.upstream.requests},
		HTTPHeader:   http.Header{"Origin": {foreignOrigin}},
		Subprotocols: protocols,
	})
	if err != nil {
		_ = page.Close(websocket.StatusTryAgainLater, unreachableForPage)
		return
	}
	defer relay.CloseNow() //nolint:errcheck // only releases the library's resources

	relay.SetReadLimit(-1)                             // messages are streamed
	_ = relay.Write(ctx, websocket.MessageText, frame) // the next read reports a failure
	go forwardMessages(ctx, relay, page)
	forwardMessages(ctx, page, relay)
}

// readHello returns a page's first message, of at most 32 KiB, the library's limit.
func (l *Link) readHello(ctx context.Context, page *websocket.Conn) ([]byte, error) {
	timer := time.AfterFunc(helloTimeout, func() { _ = page.Close(closeNoHello, "timed out waiting for hello") })
	defer timer.Stop()

	remove := l.pending.Add(func() {
		go page.Close(websocket.StatusTryAgainLater, netkit.EvictedReason) //nolint:errcheck // the read fails either way
	})
	defer remove()

	_, frame, err := page.Read(ctx)
	return frame, err
}

// forwardMessages copies messages until either side fails, then closes dst as src was closed.
func forwardMessages(ctx context.Context, dst, src *websocket.Conn) {
	var err error
	for err == nil {
		err = forwardMessage(ctx, dst, src)
	}

	closed, ok := errors.AsType[websocket.CloseError](err)
	if !ok {
		closed = websocket.CloseError{Code: websocket.StatusTryAgainLater, Reason: unreachableForPage}
	}
	_ = dst.Close(closed.Code, closed.Reason)
}

func forwardMessage(ctx context.Context, dst, src *websocket.Conn) error {
	kind, message, err := src.Reader(ctx)
	if err != nil {
		return err
	}

	w, err := dst.Writer(ctx, kind)
	if err != nil {
		return err
	}
	if _, err := io.Copy(w, message); err != nil {
		return err
	}
	return w.Close()
}
