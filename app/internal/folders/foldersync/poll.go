package foldersync

import (
	"context"

	"hearth/relay/client"
)

// poll is a long poll that stays open across passes. Canceling it would close its connection, and
// a new connection costs two round trips.
type poll struct {
	cursor client.Cursor
	cancel context.CancelFunc
	done   chan struct{} // closed when err is set
	err    error         // nil if the stream has changed
}

// renew returns p if it still waits for a change after cursor, and otherwise a new poll. cursor is
// the acknowledged cursor of stream. p may be nil.
func (p *poll) renew(ctx context.Context, stream *client.Stream, cursor client.Cursor) *poll {
	if p != nil && p.cursor == cursor && !isClosed(p.done) {
		return p
	}
	p.stop()

	ctx, cancel := context.WithCancel(ctx)
	next := &poll{cursor: cursor, cancel: cancel, done: make(chan struct{})}
	go func() {
		defer close(next.done)
		next.err = stream.Wait(ctx)
	}()
	return next
}

// stop ends p, which may be nil.
func (p *poll) stop() {
	if p != nil {
		p.cancel()
		<-p.done
	}
}
