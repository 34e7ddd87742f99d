package streamhttp

import (
	"net/http"
	"time"

	"hearth/relay/guard"
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// write appends a batch ("Append"). Its query is ignored.
func (x *request) write() error {
	ref, err := x.ref()
	if err != nil {
		return err
	}
	if !httpkit.HasMediaType(x.r, protocol.MediaType) {
		return errorf(protocol.UnsupportedMediaType, "Content-Type must be %s", protocol.MediaType)
	}
	o := x.handler.options
	// Reserving the body size is enough: entries point into the body until the store
	// writes them.
	body, err := guard.ReadBody(x.w, x.r, o.Bodies.Share(x.r), protocol.MaxBody)
	if err != nil {
		return err
	}
	defer body.Release()
	if err := x.client.Grant.Err(); err != nil { // the key was revoked during the upload
		return err
	}
	start := time.Now()
	batch, err := protocol.DecodeBatch(body.Bytes)
	if err != nil {
		return err
	}
	if batch.Entries.Len() == 0 {
		return errorf(protocol.BadRequest, "a batch must have at least one entry")
	}
	if batch.Stream == nil && o.ReservedForHook != nil && o.ReservedForHook(x.r, ref) {
		return errorf(protocol.WrongKind, "a hook publishes events to stream %q, and an entry would break that hook", ref.Name)
	}
	a := store.Append{Ref: ref, Batch: batch, Writer: x.client.Key, Owner: x.client.Owner}
	written, err := o.Store.Append(x.r.Context(), a)
	if err != nil {
		return err
	}
	o.Observer.Wrote(x.r, x.client, a, written, len(body.Bytes), time.Since(start))
	// The batch is committed even if the client misses the response.
	_ = x.send(http.StatusOK, protocol.Encode(protocol.Written{
		Stream:   written.Stream,
		Epoch:    written.Epoch,
		First:    written.First,
		Last:     written.Last,
		Repeated: written.Repeated,
	}))
	return nil
}
