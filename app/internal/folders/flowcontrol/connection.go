// Package flowcontrol is the flow control of folder sync. It adapts the bytes in flight to the speed of
// the connection, and limits the memory of their buffers.
package flowcontrol

import (
	"context"
	"net/http/httptrace"
	"time"

	"golang.org/x/sync/semaphore"
)

// Connection is the network path to a relay, which any number of TCP connections share. Several
// HTTP/1.1 connections are faster than one HTTP/2 connection when packets are lost.
type Connection struct {
	Up, Down *Window
}

// Limits are the bounds of a [Connection], in bytes.
type Limits struct {
	Memory   int64 // of all buffers; downloads get a third, because their requests are half as large
	Least    int64 // the initial and smallest size of a window, unless its maximum is lower
	Up, Down int64 // the maximum size of each window
}

// NewConnection returns an idle connection.
func NewConnection(limits Limits) *Connection {
	down := limits.Memory / 3
	up := limits.Memory - down
	return &Connection{
		Up:   newWindow(semaphore.NewWeighted(up), limits.Least, limits.Up),
		Down: newWindow(semaphore.NewWeighted(down), limits.Least, limits.Down),
	}
}

// Measure calls request, which must send HTTP requests one after another. If it succeeds, the time
// until the last response began counts as a round trip.
func (c *Connection) Measure(ctx context.Context, request func(context.Context) error) error {
	var sent time.Time
	var took time.Duration
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn:              func(httptrace.GotConnInfo) { sent = time.Now() },
		GotFirstResponseByte: func() { took = time.Since(sent) },
	})
	if err := request(ctx); err != nil {
		return err
	}

	c.Up.noteRoundTrip(took)
	c.Down.noteRoundTrip(took)
	return nil
}
