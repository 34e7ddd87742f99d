// Package flowcontrol is the flow control of folder sync. It adapts the bytes in flight to the speed of
// the connection, and limits the memory of their buffers.
package flowcontrol

import (
	"context"
	"net/http/httptrace"
	"time"

	"golang.org/x/sync/semaphore"
)

// Line is the connection to a relay.
type Line struct {
	Up, Down *Window
}

// Limits are the bounds of a [Line], in bytes.
type Limits struct {
	Memory   int64 // of all buffers; downloads get a third, because their requests are half as large
	Least    int64 // the initial and smallest size of a window, unless its maximum is lower
	Up, Down int64 // the maximum size of each window
}

// NewLine returns an idle line.
func NewLine(limits Limits) *Line {
	down := limits.Memory / 3
	up := limits.Memory - down
	return &Line{
		Up:   newWindow(semaphore.NewWeighted(up), limits.Least, limits.Up),
		Down: newWindow(semaphore.NewWeighted(down), limits.Least, limits.Down),
	}
}

// Measure calls request, which must send HTTP requests one after another. If it succeeds, the time
// until the last response began counts as a round trip.
func (l *Line) Measure(ctx context.Context, request func(context.Context) error) error {
	var sent time.Time
	var took time.Duration
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn:              func(httptrace.GotConnInfo) { sent = time.Now() },
		GotFirstResponseByte: func() { took = time.Since(sent) },
	})
	if err := request(ctx); err != nil {
		return err
	}

	l.Up.noteRoundTrip(took)
	l.Down.noteRoundTrip(took)
	return nil
}
