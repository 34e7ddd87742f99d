package eventhttp

import (
	"net/http"
	"time"

	"hearth/relay/automation"
	"hearth/relay/store"
)

// command runs a command (docs/protocol/events.md, "Commands"). Refusals are also sent as command
// results, with the command ID if it could be decoded.
func (x *request) command() error {
	var frame automation.Frame
	x.wrap = func(r *automation.Rejection) any { return automation.Refused(frame.CommandID, r) }
	body, err := x.body(maxBody)
	if err != nil {
		return err
	}
	defer body.Release()
	start := time.Now()
	if frame, err = automation.DecodeFrame(body.Bytes); err != nil {
		return err
	}
	caller, err := x.caller()
	if err != nil {
		return err
	}
	ctx := x.r.Context()
	result := x.handler.options.Service.Do(ctx, caller, x.stream, frame)
	if result.Rejection != nil && ctx.Err() != nil {
		return ctx.Err() // the client disconnected before the command ran
	}
	x.handler.options.Observer.Commanded(ctx, x.client, x.ref(), result, len(body.Bytes), time.Since(start))
	if result.Rejection != nil {
		x.reject(x.record(result.Rejection))
		return nil
	}
	return x.respond(http.StatusOK, result)
}

// ref returns the stream named in the path.
func (x *request) ref() store.Ref { return store.Ref{Space: x.client.Space, Name: x.stream} }
