package eventscmd

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"

	"hearth/app/internal/attach"
	"hearth/internal/base/escape"
	"hearth/internal/base/wake"
	"hearth/relay/automation"
)

const (
	// maxFrame limits a frame, in bytes. It fits a 16 MiB opaque entry in base64.
	maxFrame = 32 << 20

	// Close codes for permanent failures (docs/protocol/events.md, "Following").
	closedBadHello  = 4400
	closedForbidden = 4403

	// welcomeTimeout limits connecting and the handshake.
	welcomeTimeout = 30 * time.Second
)

// follower follows a stream and prints its events.
type follower struct {
	relay       *attach.Client
	stream      string
	types       []string // empty means all
	once        bool     // stop after the existing events
	withoutData bool
	fromHead    bool       // skip the existing events
	decrypter   *decrypter // nil without a passphrase
	out         *bufio.Writer

	after    uint64 // position to resume after
	cursor   string // identifies the history seen so far; empty if unknown
	welcomed bool   // the first welcome has arrived
	live     bool   // the replay is complete

	printed atomic.Uint64 // the value of after at the latest flush
}

// follow prints events and reconnects until ctx is canceled or, if f.once is set, the
// replay is complete.
func (f *follower) follow(ctx context.Context) error {
	for {
		conn, err := f.reconnect(ctx)
		if err != nil {
			return err
		}
		done, err := f.readFrames(ctx, conn)
		_ = conn.Close(websocket.StatusNormalClosure, "") // the peer may have disconnected
		flushErr := f.flush()
		err = cmp.Or(flushErr, err)
		if done || (err != nil && !attach.IsRetryable(err)) {
			return err
		}
		if !wake.Sleep(ctx, attach.MinBackoff) {
			return ctx.Err()
		}
	}
}

// flush writes the buffered events.
func (f *follower) flush() error {
	if err := f.out.Flush(); err != nil {
		return err
	}
	f.printed.Store(f.after)
	return nil
}

// reconnect is like connect, but waits out an outage.
func (f *follower) reconnect(ctx context.Context) (conn *websocket.Conn, err error) {
	err = f.relay.Retry(ctx, func() (err error) {
		conn, err = f.connect(ctx)
		return err
	})
	return conn, err
}

// connect opens a WebSocket and completes the handshake.
func (f *follower) connect(ctx context.Context) (conn *websocket.Conn, err error) {
	ctx, cancel := context.WithTimeout(ctx, welcomeTimeout)
	defer cancel()
	baseURL, auth, err := f.relay.Endpoint()
	if err != nil {
		return nil, err
	}
	path := attach.StreamPath(f.stream, "live")
	if f.withoutData {
		path += "?data=none"
	}
	conn, response, err := websocket.Dial(ctx, baseURL+path, &websocket.DialOptions{
		HTTPClient: &f.relay.HTTP, HTTPHeader: auth, Subprotocols: []string{automation.Protocol},
	})
	if err != nil {
		return nil, dialError(response, err)
	}
	conn.SetReadLimit(maxFrame)
	if err := f.handshake(ctx, conn); err != nil {
		_ = conn.CloseNow() // err is the cause
		return nil, err
	}
	return conn, nil
}

// dialError classifies a failed WebSocket upgrade.
func dialError(response *http.Response, err error) error {
	if response == nil || response.Body == nil {
		return &attach.UnavailableError{Err: attach.UnwrapURLError(err)}
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body) // the library limits it to about 1 kB
	if err != nil {
		return &attach.UnavailableError{Err: err}
	}
	return attach.ResponseError(response.Status, body)
}

// handshake sends hello and handles the welcome.
func (f *follower) handshake(ctx context.Context, conn *websocket.Conn) error {
	hello := automation.Hello{Type: "hello", Protocol: automation.Protocol, ResumeAfterSeq: &f.after, ResumeCursor: f.cursor}
	if f.fromHead {
		hello.FromHead = true
		hello.ResumeAfterSeq = nil
	}
	if len(f.types) > 0 {
		hello.Types = &f.types
	}
	text, err := json.Marshal(hello)
	if err != nil {
		return err
	}
	if err := conn.Write(ctx, websocket.MessageText, text); err != nil {
		return f.closeError(err)
	}
	_, text, err = conn.Read(ctx)
	if err != nil {
		return f.closeError(err)
	}
	_, err = f.handleFrame(ctx, text)
	return err
}

// readFrames handles frames until the connection closes or the follower is done. When ctx
// is canceled, it closes the connection cleanly and discards further frames.
func (f *follower) readFrames(ctx context.Context, conn *websocket.Conn) (done bool, err error) {
	defer context.AfterFunc(ctx, func() { _ = conn.Close(websocket.StatusNormalClosure, "") })() // the peer may have disconnected
	for !done && err == nil {
		// Canceling a read would abort the connection without a close frame.
		_, text, readErr := conn.Read(context.WithoutCancel(ctx))
		switch {
		case readErr != nil:
			return false, f.closeError(readErr)
		case ctx.Err() == nil:
			done, err = f.handleFrame(ctx, text)
		}
	}
	return done, err
}

// closeError classifies a lost connection as permanent or retryable.
func (f *follower) closeError(err error) error {
	closed, ok := errors.AsType[websocket.CloseError](err)
	if ok && f.isPermanent(closed.Code) {
		return fmt.Errorf("cannot follow the stream: %s", closed.Reason)
	}
	if ok && closed.Reason != "" {
		err = errors.New(closed.Reason)
	}
	return &attach.UnavailableError{Err: err}
}

// isPermanent reports whether a close code ends the command. An internal error, such as a corrupt
// stream, can last until the owner acts, so only a follower without an end waits for that.
func (f *follower) isPermanent(code websocket.StatusCode) bool {
	if code == websocket.StatusInternalError {
		return f.once
	}
	return code == closedBadHello || code == closedForbidden
}

// frame holds the frame fields that the follower uses.
type frame struct {
	Type    string `json:"type"`
	Seq     uint64 `json:"seq"`
	Cursor  string `json:"cursor"`
	HeadSeq uint64 `json:"head_seq"`
	Reset   bool   `json:"reset"`
	Reason  string `json:"reason"`
	UpToSeq uint64 `json:"up_to_seq"`
	Message string `json:"message"`
}

// handleFrame processes one frame and reports whether the follower is done.
func (f *follower) handleFrame(ctx context.Context, text []byte) (done bool, err error) {
	var msg frame
	if err := json.Unmarshal(text, &msg); err != nil {
		return false, fmt.Errorf("invalid frame from the relay: %w", err)
	}
	switch msg.Type {
	case "welcome":
		f.handleWelcome(msg)
	case "event":
		if err := f.print(ctx, text, msg.Cursor); err != nil {
			return false, err
		}
		f.after = msg.Seq
	case "replay_complete":
		f.after = max(f.after, msg.UpToSeq)
		f.live = true
	case "error":
		return false, fmt.Errorf("the relay reported a protocol error: %s", msg.Message)
	}
	if msg.Cursor != "" {
		f.cursor = msg.Cursor
	}
	if f.live || msg.Type == "event" && f.out.Buffered() >= outputBuffer {
		err = f.flush()
	}
	return f.live && f.once, err
}

// handleWelcome restarts from position 0 if the stream's history has changed.
func (f *follower) handleWelcome(msg frame) {
	f.live = false
	switch {
	case msg.Reset:
		fmt.Fprintf(f.relay.Stderr, "hearth: %s; following from the start (%s)\n", f.resetReason(msg), escape.TerminalLine(msg.Reason))
		f.after, f.cursor = 0, ""
		if f.decrypter != nil {
			f.decrypter.reset()
		}
	case msg.HeadSeq == 0 && !f.once && !f.welcomed:
		fmt.Fprintf(f.relay.Stderr, "hearth: stream %q does not exist yet; waiting for its first event\n", f.stream)
	}
	f.welcomed = true
}

// resetReason explains why the follower has to start over.
func (f *follower) resetReason(msg frame) string {
	if f.cursor == "" {
		return fmt.Sprintf("stream %q ends at %d, before position %d", f.stream, msg.HeadSeq, f.after)
	}
	return fmt.Sprintf("the history of stream %q has changed, possibly by a restore", f.stream)
}

// print writes an event's envelope as one line, without the frame's own fields.
func (f *follower) print(ctx context.Context, text []byte, cursor string) (err error) {
	if f.decrypter != nil {
		text, err = f.decrypter.decrypt(ctx, text)
		if err != nil || text == nil {
			return err
		}
	}

	envelope, ok := bytes.CutPrefix(text, []byte(`{"type":"event",`))
	if cursor != "" {
		envelope, ok = bytes.CutSuffix(envelope, []byte(`,"cursor":"`+cursor+`"}`))
	} else {
		envelope = bytes.TrimSuffix(envelope, []byte("}"))
	}
	if !ok {
		return errors.New("the relay sent an event in an unexpected format")
	}
	for _, part := range [][]byte{{'{'}, envelope, []byte("}\n")} {
		if _, err := f.out.Write(escape.TerminalJSON(part)); err != nil {
			return err
		}
	}
	return nil
}
