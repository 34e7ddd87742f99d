package eventhttp

import (
	"bytes"
	"net/http"
	"time"

	"hearth/relay/automation"
)

// publish appends events atomically and responds with their positions
// (docs/protocol/events.md, "Publishing").
func (x *request) publish() error {
	body, err := x.body(maxBody)
	if err != nil {
		return err
	}
	defer body.Release()
	start := time.Now()
	events, err := automation.DecodePublication(body.Bytes)
	if err != nil {
		return err
	}
	ctx := x.r.Context()
	// Reserve memory for a large response first: the request cannot be refused after the
	// events are committed.
	if size := maxResponseSize(events); size > smallResponse {
		reservation, err := x.handler.options.Sending.Share(x.r).Reserve(ctx, size)
		if err != nil {
			return err
		}
		defer reservation.Release()
	}
	caller, err := x.caller()
	if err != nil {
		return err
	}
	published, err := x.handler.options.Service.Publish(ctx, caller, x.stream, events)
	if err != nil {
		return err
	}
	x.handler.options.Observer.Published(ctx, x.client, x.ref(), published, len(body.Bytes), time.Since(start))
	body.Release() // do not hold the body while a slow client reads
	var list bytes.Buffer
	list.WriteByte('[')
	for i, p := range published {
		if i > 0 {
			list.WriteByte(',')
		}
		list.Write(p.AppendOutcome(list.AvailableBuffer()))
	}
	list.WriteByte(']')
	// The events are committed even if the client misses the response.
	_ = x.send(http.StatusOK, list.Bytes())
	return nil
}

// smallResponse is the largest response, in bytes, that is sent without a reservation. It
// fits in the socket buffer, and small publishers must not wait for readers.
const smallResponse = 64 << 10

// maxResponseSize returns an upper bound for the response to p, in bytes.
func maxResponseSize(p automation.Publication) int64 {
	const (
		outcome = 128 // one outcome with a generated ID
		escaped = 6   // worst case per byte of a client's ID
	)
	size := len("[]")
	for _, e := range p.Events {
		size += outcome + escaped*len(e.ID)
	}
	return int64(size)
}
