package eventhttp

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/coder/websocket"

	"hearth/relay/automation"
	"hearth/relay/guard"
)

var errForeignCommand = &automation.Rejection{
	Type:    automation.Forbidden,
	Message: "this origin may only follow: to send commands, add it to allowed_origins in settings.json",
}

// readLoop handles messages until the connection ends. Once the socket is closing, it
// discards them.
func (s *socket) readLoop() {
	for {
		kind, src, err := s.ws.Reader(context.Background())
		if err == nil {
			s.lastSeen.Store(new(time.Now()))
			err = s.handleMessage(kind, src)
		}
		if err != nil {
			s.handleReadError(err)
			return
		}
	}
}

// handleReadError closes the socket after a failed read.
func (s *socket) handleReadError(err error) {
	switch {
	case websocket.CloseStatus(err) != -1:
		return // the library handled the close frame
	case isDisconnect(err):
		s.closeWith(nil)
		return
	case isHalfClose(err):
		s.close(websocket.StatusProtocolError, "the connection ended without a close frame")
	default:
		s.close(websocket.StatusProtocolError, err.Error())
	}
	// Drain the input. Closing with unread data would reset the connection and could
	// discard the close frame.
	_, _ = io.Copy(io.Discard, s.conn)
}

// handleMessage handles one message. An error ends the read loop.
func (s *socket) handleMessage(kind websocket.MessageType, src io.Reader) error {
	if s.isClosing() {
		return discard(src)
	}
	if s.client.Foreign {
		s.refuse(errForeignCommand)
		return discard(src)
	}
	if kind != websocket.MessageText {
		s.queueMessage(newErrorFrame("binary frames are not supported: send commands as text"))
		return discard(src)
	}
	message, err := s.read(src, maxBody)
	if broken, ok := errors.AsType[*guard.BodyError](err); ok {
		return broken.Err
	}
	if err != nil {
		s.queueMessage(newErrorFrame(s.record(Command, err).Message))
		return discard(src)
	}
	s.queue(s.runCommand(message)) // may block, but the message is already released
	return nil
}

// read reads a message of at most limit bytes; see [guard.ReadMessage].
func (s *socket) read(src io.Reader, limit int64) (*guard.Body, error) {
	message, err := guard.ReadMessage(s.ctx, s.conn, src, s.bodies, limit)
	// The library reports a truncated message as complete.
	if err == nil && s.reader.err != nil {
		message.Release()
		return nil, &guard.BodyError{Err: s.reader.err}
	}
	return message, err
}

func discard(src io.Reader) error {
	_, err := io.Copy(io.Discard, src)
	return err
}

// runCommand runs the command in message, releases message and returns the result frame.
// A socket's commands run one at a time, so results are in order.
func (s *socket) runCommand(message *guard.Body) []byte {
	defer message.Release()
	size, start := len(message.Bytes), time.Now()
	frame, err := automation.DecodeFrame(message.Bytes)
	if err := s.client.Grant.Admit(); err != nil {
		return s.encodeFrame(automation.Refused(frame.CommandID, s.record(Command, err)))
	}
	if err != nil {
		r := s.record(Command, err)
		if frame.CommandID == "" {
			return s.encodeFrame(newErrorFrame("not a command frame: " + r.Message))
		}
		return s.encodeFrame(automation.Refused(frame.CommandID, r))
	}
	// A disconnect does not cancel a started command.
	ctx := context.WithoutCancel(s.ctx)
	result := s.handler.options.Service.Do(ctx, callerOf(s.client), s.stream, frame)
	if result.Rejection != nil {
		_ = s.record(Command, result.Rejection) // result already holds the rejection
	} else {
		s.handler.options.Observer.Commanded(ctx, s.client, s.ref(), result, size, time.Since(start))
	}
	return s.encodeFrame(result)
}

func newErrorFrame(message string) automation.ErrorFrame {
	return automation.ErrorFrame{Type: "error", Message: message}
}

func (s *socket) queueMessage(message any) { s.queue(s.encodeFrame(message)) }

// encodeFrame encodes a text frame. On failure it closes the socket and returns nil.
func (s *socket) encodeFrame(message any) []byte {
	text, err := automation.PlainJSON(message)
	if err != nil {
		s.refuse(err)
		return nil
	}
	return newFrame(textFrame, text)
}

// queue passes a frame to the write loop. It blocks while the outbox is full, unless the
// socket is closing.
func (s *socket) queue(frame []byte) {
	select {
	case s.outbox <- frame:
	case <-s.ctx.Done():
	}
}

// onPing queues a pong unless the outbox is full. RFC 6455, section 5.5.3, allows one
// pong for several pings.
func (s *socket) onPing(_ context.Context, payload []byte) bool {
	s.lastSeen.Store(new(time.Now()))
	select {
	case s.outbox <- newFrame(pongFrame, payload):
	default:
	}
	return false // suppress the library's pong
}

func (s *socket) onPong(context.Context, []byte) { s.lastSeen.Store(new(time.Now())) }
