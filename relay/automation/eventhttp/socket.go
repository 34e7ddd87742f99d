package eventhttp

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"

	"hearth/internal/connect/netkit"
	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/guard"
	"hearth/relay/store"
)

// Application close codes (docs/protocol/events.md, "Following").
const (
	closeBadHello     websocket.StatusCode = 4400
	closeUnauthorized websocket.StatusCode = 4401
	closeForbidden    websocket.StatusCode = 4403
	closeNoHello      websocket.StatusCode = 4408
	closeTooSlow      websocket.StatusCode = 4429
)

const (
	// helloTimeout bounds the wait for the first frame (close code 4408).
	helloTimeout = 10 * time.Second

	// lingerTimeout is how long a client has to read the close frame and reply. Closing
	// with unread input would reset the connection and could discard that frame.
	lingerTimeout = 5 * time.Second

	// shutdownTimeout bounds the close handshake at shutdown. The relay waits slightly
	// longer.
	shutdownTimeout = 2 * time.Second

	// slowCloseTimeout is how long a stalled client has to resume reading and receive its
	// close code.
	slowCloseTimeout = 2 * time.Minute

	// outboxSize limits queued results and control frames. When the outbox is full, the
	// socket stops reading commands.
	outboxSize = 8
)

var errNoHello = &automation.Rejection{
	Type:    automation.UnsupportedProtocol,
	Message: "timed out waiting for hello, which must be the first message",
}

// socket is a WebSocket that follows a stream. One goroutine reads and runs commands;
// another writes results and events.
type socket struct {
	handler     *Handler
	client      access.Client
	stream      string // from the path, not validated
	upgradePath string
	withoutData bool
	bodies      guard.Room // the client's shares of the memory budgets
	sending     guard.Room
	refusal     error // why the client is refused; nil if it is admitted
	final       bool  // a key in the hello cannot resolve the refusal

	conn      net.Conn
	reader    *readConn
	ws        *websocket.Conn           // used only for reading
	outbox    chan []byte               // frames for the write loop
	lastSeen  atomic.Pointer[time.Time] // last client activity, on the monotonic clock
	sub       *automation.Subscription
	unsent    []byte // remainder of a partly written frame
	ctx       context.Context
	cancel    context.CancelFunc
	closeSent chan struct{} // closed once the close frame is sent or has failed
	linger    *time.Timer   // closes conn; set after the close frame is sent

	mu        sync.Mutex
	writing   bool // the write loop has started and will send the close frame
	closing   bool
	lastFrame []byte // the close frame; nil if the client disconnected
	code      websocket.StatusCode
}

// serve runs the socket until it closes.
func (s *socket) serve() {
	defer s.handler.gate.Leave()
	defer s.conn.Close()
	s.outbox, s.closeSent = make(chan []byte, outboxSize), make(chan struct{})
	s.ctx, s.cancel = context.WithCancel(access.NewContext(context.Background(), s.client))
	defer s.cancel()
	defer context.AfterFunc(s.handler.gate.Life(), s.stop)()
	defer s.ws.CloseNow() //nolint:errcheck // only releases the library's resources
	started := time.Now()
	s.withRecovery(s.handleHello)
	if s.sub != nil {
		defer s.client.Grant.Watch(func() { s.refuse(s.client.Grant.Err()) })()
		o, ref := s.handler.options.Observer, s.ref()
		o.Following(s.ctx, s.client, ref)
		defer func() {
			s.sub.Stop()
			o.Followed(s.ctx, s.client, ref, s.sub.Events(), int(s.code), time.Since(started))
		}()
	}
	s.withRecovery(s.readLoop)
	s.closeWith(nil)
	<-s.closeSent
	if s.linger != nil {
		s.linger.Stop()
	}
}

func (s *socket) ref() store.Ref { return store.Ref{Space: s.client.Space, Name: s.stream} }

// withRecovery calls work and closes the socket if it panics.
func (s *socket) withRecovery(work func()) {
	defer func() {
		if value := recover(); value != nil {
			s.refuse(guard.Panicked(value))
		}
	}()
	work()
}

// close starts the close handshake, unless it has already started.
func (s *socket) close(code websocket.StatusCode, reason string) {
	s.closeWith(newCloseFrame(code, reason))
}

// closeWith starts closing with the given close frame, or without one if it is nil. Only
// the first call has an effect.
func (s *socket) closeWith(last []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closing {
		return
	}
	s.closing, s.lastFrame, s.code = true, last, websocket.StatusAbnormalClosure
	if last != nil {
		s.code = closeCode(last)
	}
	s.cancel()
	_ = s.conn.SetWriteDeadline(time.Now()) // interrupt a blocked write
	if !s.writing {
		go s.sendClose(nil)
	}
}

func (s *socket) isClosing() bool { return s.ctx.Err() != nil }

// startWriting reports whether the write loop may start, and makes it responsible for the
// close frame.
func (s *socket) startWriting() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.writing = !s.closing
	return s.writing
}

// stop closes the socket within shutdownTimeout, even if the client does not cooperate.
func (s *socket) stop() {
	s.close(websocket.StatusGoingAway, "the relay is stopping")
	time.AfterFunc(shutdownTimeout, func() { _ = s.conn.Close() })
}

// refuse records err and closes the socket with the matching code.
func (s *socket) refuse(err error) {
	if errors.Is(err, store.ErrClosed) {
		s.stop()
		return
	}
	r := s.record(Follow, err)
	s.close(closeCodeFor(r.Type), r.Message)
}

// record reports a refusal to the observer and returns the rejection for the client.
// Cancellation caused by closing is not reported.
func (s *socket) record(action Action, err error) *automation.Rejection {
	r := automation.Reject(err)
	if cause := s.ctx.Err(); cause == nil || !errors.Is(err, cause) {
		s.handler.options.Observer.Refused(context.WithoutCancel(s.ctx), Refusal{
			Visitor: s.client, Action: action, Stream: s.stream, Rejection: r, Err: err,
			Method: http.MethodGet, Path: s.upgradePath,
		})
	}
	return r
}

func closeCodeFor(t automation.RejectionType) websocket.StatusCode {
	switch t {
	case automation.Unauthorized:
		return closeUnauthorized
	case automation.Forbidden, automation.HTTPSRequired:
		return closeForbidden
	case automation.Internal:
		return websocket.StatusInternalError
	case automation.Busy, automation.RateLimited:
		return websocket.StatusTryAgainLater
	}
	return closeBadHello
}

// handleHello reads the hello, authenticates the client and starts the subscription.
func (s *socket) handleHello() {
	s.lastSeen.Store(new(time.Now()))
	if s.refusal != nil && s.final {
		s.refuse(s.refusal)
		return
	}
	timer := time.AfterFunc(helloTimeout, func() { s.close(closeNoHello, errNoHello.Message) })
	hello, err := s.readHello()
	timedOut := !timer.Stop()
	switch _, disconnected := errors.AsType[*guard.BodyError](err); {
	case disconnected && timedOut:
		_ = s.record(Follow, errNoHello) // the connection is already closed
		return
	case disconnected, s.isClosing():
		return
	case err != nil:
		s.refuse(err)
		return
	}
	if hello.Key != "" {
		s.client, s.refusal = s.handler.options.AuthenticateKey(s.client, hello.Key)
	}
	if err := cmp.Or(s.refusal, s.client.Grant.Err()); err != nil {
		s.refuse(err)
		return
	}
	sub, welcome, err := s.handler.options.Service.Follow(s.ctx, automation.Follower{
		Caller: callerOf(s.client), Stream: s.stream, Hello: hello,
		WithoutData: s.withoutData, OpaqueOnly: s.client.Foreign, Lead: appendTextHeader, Room: s.sending,
	})
	if err != nil {
		s.refuse(err)
		return
	}
	s.sub = sub
	if s.startWriting() {
		s.queueMessage(welcome)
		go s.writeLoop()
	}
}

// maxHello limits a hello, in bytes. It fits the maximum number of type names at their
// maximum length.
const maxHello = 256 << 10

// readHello reads the first message. The error is a *guard.BodyError if none arrives.
func (s *socket) readHello() (automation.Hello, error) {
	if s.client.Foreign {
		remove := s.handler.pending.Add(func() { s.close(websocket.StatusTryAgainLater, netkit.EvictedReason) })
		defer remove()
	}

	kind, src, err := s.ws.Reader(context.Background())
	if err != nil {
		return automation.Hello{}, &guard.BodyError{Err: err}
	}
	if kind != websocket.MessageText {
		return automation.Hello{}, invalid("the first frame must be a text frame with a hello", automation.FieldError{
			Loc: []string{}, Msg: "must be text", Type: "binary",
		})
	}
	message, err := s.read(src, maxHello)
	if err != nil {
		return automation.Hello{}, err
	}
	defer message.Release()
	return automation.DecodeHello(message.Bytes)
}

// isDisconnect reports whether err is a network failure rather than a protocol error.
func isDisconnect(err error) bool {
	_, failed := errors.AsType[*net.OpError](err)
	return failed || errors.Is(err, net.ErrClosed)
}

// isHalfClose reports whether the client shut down its write side without a close frame.
// It may still be reading.
func isHalfClose(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}
