package streamhttp

import (
	"bytes"
	"context"
	"net"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"hearth/relay/access"
	"hearth/relay/guard"
	"hearth/relay/internal/httpkit"
	"hearth/relay/notify"
	"hearth/relay/protocol"
)

// idleTimeout bounds the time for writing the response and waiting for the next request.
// It exceeds the longest poll, so a client that polls repeatedly keeps its connection.
const idleTimeout = 2 * time.Minute

// hijackedWait is a long poll whose connection was hijacked from net/http; the package
// comment explains why. A goroutine with a small stack detects disconnects. Responding
// costs little more than one write(2).
type hijackedWait struct {
	*waiter
	handler *Handler
	client  access.Client
	server  *http.Server // gets the connection back
	conn    net.Conn
	header  []byte // response header without Date and Content-Length
	started time.Time
	sub     *notify.Subscription
	unwatch func() // stops watching the client's grant

	mu       sync.Mutex // held while writing the response
	done     bool       // responded or disconnected
	timer    *time.Timer
	resuming chan struct{} // set if the next request arrived early; closed after the response

	responded atomic.Bool // the response has been written
	firstByte [1]byte     // of the next request
}

// canHijack reports whether the request is a keep-alive HTTP/1.1 GET without a body.
func (x *request) canHijack() (*http.Server, bool) {
	server, served := x.r.Context().Value(http.ServerContextKey).(*http.Server)
	_, hijacker := x.w.(http.Hijacker)
	return server, served && hijacker && x.r.Method == http.MethodGet && x.r.ProtoMajor == 1 && x.r.ProtoAtLeast(1, 1) &&
		!x.r.Close && x.r.ContentLength == 0
}

// hijackWait responds at once if a stream has changed. Otherwise it hijacks the
// connection and responds later.
func (x *request) hijackWait(w *waiter, server *http.Server) error {
	h := x.handler
	p := &hijackedWait{waiter: w, handler: h, client: x.client, server: server, started: time.Now()}
	p.mu.Lock()
	defer p.mu.Unlock()
	h.options.Observer.Waiting(1)
	// Subscribe before loading, so that no change is missed.
	p.sub = h.options.Hub.SubscribeFunc(p.wake, w.refs...)
	p.unwatch = p.client.Grant.Watch(p.wake)
	defer func() {
		if p.conn == nil {
			p.finish()
		}
	}()
	heads, done, err := p.load(x.r.Context())
	if err != nil {
		return err
	}
	if done {
		p.finish()
		x.sendHeads(w, heads, p.started)
		return nil
	}
	p.header = x.encodeWaitHeader()
	conn, err := httpkit.Hijack(x.w)
	if err != nil {
		return err
	}
	x.headerSent = true
	p.conn = conn.Conn
	_ = p.conn.SetDeadline(p.started.Add(w.timeout + idleTimeout)) // best effort
	h.waits.add(p)
	p.timer = time.AfterFunc(w.timeout, p.expire)
	go p.awaitNextRequest(conn.Prefix)
	return nil
}

// load reads the heads from the store and reports whether the poll is already complete.
func (p *hijackedWait) load(ctx context.Context) (heads []protocol.Head, done bool, err error) {
	err = p.waiter.load(ctx, p.handler.options.Store)
	updates, closed := p.sub.Take()
	switch {
	case err == nil:
		p.apply(updates)
		heads = p.changed()
		return heads, len(heads) > 0 || p.timeout == 0 || closed, nil
	case closed:
		return []protocol.Head{}, true, nil
	default:
		return nil, false, err
	}
}

// encodeWaitHeader returns the response header without Date and Content-Length.
func (x *request) encodeWaitHeader() []byte {
	header := x.w.Header()
	header.Set("Cache-Control", "no-store")
	header.Set("Content-Type", protocol.MediaType)
	var b bytes.Buffer
	_ = header.Write(&b) // a bytes.Buffer does not fail
	return b.Bytes()
}

func (p *hijackedWait) wake() { go p.respond(false) }

func (p *hijackedWait) expire() { p.respond(true) }

// respond sends the response once, when a stream has changed, the poll has expired, the
// hub is closed or the client's grant has ended.
func (p *hijackedWait) respond(expired bool) {
	defer p.recoverPanic()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.done {
		return
	}
	defer p.unblockNext()
	updates, closed := p.sub.Take()
	p.apply(updates)
	heads := p.changed()
	refusal := p.client.Grant.Err()
	if len(heads) == 0 && !closed && !expired && refusal == nil {
		return
	}
	p.finish()
	if refusal != nil {
		prob := p.record(refusal)
		p.send(prob.Code.Status(), protocol.Encode(prob))
	} else {
		p.handler.options.Observer.Waited(context.Background(), p.client, len(p.watches), len(heads), time.Since(p.started))
		p.send(http.StatusOK, protocol.Encode(protocol.Heads{Heads: heads}))
	}
	p.responded.Store(true)
	if p.handler.options.Closing() {
		_ = p.conn.Close() // drain may have skipped this wait while it was pending
	}
	p.waiter, p.sub, p.header = nil, nil, nil // free memory while the connection is idle
}

// unblockNext lets a pipelined request proceed once the poll is done.
func (p *hijackedWait) unblockNext() {
	if p.done && p.resuming != nil {
		close(p.resuming)
	}
}

// send writes the response. On failure it closes the connection, and the client retries.
func (p *hijackedWait) send(status int, body []byte) {
	b := make([]byte, 0, len(p.header)+len(body)+128)
	b = strconv.AppendInt(append(b, "HTTP/1.1 "...), int64(status), 10)
	b = append(append(b, ' '), http.StatusText(status)...)
	b = append(append(b, "\r\n"...), p.header...)
	if status == http.StatusUnauthorized {
		b = append(b, "WWW-Authenticate: "+access.Challenge+"\r\n"...)
	}
	if p.handler.options.Closing() {
		b = append(b, "Connection: close\r\n"...)
	}
	b = strconv.AppendInt(append(b, "Content-Length: "...), int64(len(body)), 10)
	b = time.Now().UTC().AppendFormat(append(b, "\r\nDate: "...), http.TimeFormat)
	b = append(append(b, "\r\n\r\n"...), body...)
	if _, err := p.conn.Write(b); err != nil {
		_ = p.conn.Close()
	}
}

// finish releases the subscription and the timer. It is idempotent. The caller must hold
// p.mu.
func (p *hijackedWait) finish() {
	if p.done {
		return
	}
	p.done = true
	p.sub.Stop()
	p.unwatch()
	if p.timer != nil {
		p.timer.Stop()
	}
	p.handler.options.Observer.Waiting(-1)
}

// awaitNextRequest returns the connection to the server once the next request has begun
// and the poll is done. early holds bytes of that request that were already read.
func (p *hijackedWait) awaitNextRequest(early []byte) {
	defer p.handler.waits.remove(p)
	if len(early) == 0 {
		if _, err := p.conn.Read(p.firstByte[:]); err != nil {
			p.disconnect()
			return
		}
		early = p.firstByte[:]
	}
	if done := p.pending(); done != nil {
		<-done
	}
	resume(p.server, p.conn, early)
}

// pending returns a channel that is closed when the poll is done, or nil if it already
// is.
func (p *hijackedWait) pending() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.done {
		p.resuming = make(chan struct{})
	}
	return p.resuming
}

// disconnect ends the poll after a read error or an idle timeout.
func (p *hijackedWait) disconnect() {
	_ = p.conn.Close() // close first: a blocked write holds the lock
	p.mu.Lock()
	defer p.mu.Unlock()
	p.finish()
}

// recoverPanic records a panic and closes the connection. It must be deferred.
func (p *hijackedWait) recoverPanic() {
	value := recover()
	if value == nil {
		return
	}
	_ = p.conn.Close()
	p.record(guard.Panicked(value))
}

// record reports a refusal to the observer and returns the problem for the client.
func (p *hijackedWait) record(err error) protocol.Problem {
	prob := problem(err)
	p.handler.options.Observer.Refused(context.Background(), Refusal{
		Visitor: p.client, Action: Wait, Problem: prob, Status: prob.Code.Status(), Err: err,
	})
	return prob
}
