package client

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"net/http"

	"hearth/relay/protocol"
)

// ErrWrongKind means that [Plain.Append] has found an event stream, which takes no entries.
var ErrWrongKind = errors.New("the stream holds events")

// Plain reads and appends the entries of a stream as they are, without encryption, state or queue.
// The relay and every client of the space can read them. It is safe for concurrent use.
type Plain struct{ remote *remote }

// OpenPlain returns a stream, which need not exist. It sends no request. The caller must close it.
func OpenPlain(relay Relay, stream string) (*Plain, error) {
	r, err := newRemote(relay, stream)
	if err != nil {
		return nil, err
	}
	return &Plain{remote: r}, nil
}

// Head returns the stream's identity and last position. Its ID is nil if the stream does not exist,
// which the relay does not record as a refusal.
func (p *Plain) Head(ctx context.Context) (protocol.Head, error) {
	var heads protocol.Heads
	err := p.remote.call(ctx, http.MethodGet, fmt.Sprint("/v1/wait?timeout=0&watch=", p.remote.stream), nil, &heads)
	if err != nil || len(heads.Heads) == 0 {
		return protocol.Head{Stream: p.remote.stream}, err
	}
	return heads.Heads[0], nil
}

// Entries iterates over the first limit entries, and verifies the hash chain. An error ends the iteration.
func (p *Plain) Entries(ctx context.Context, limit int) iter.Seq2[Entry, error] {
	return p.remote.entries(ctx, Cursor{}, limit, nil)
}

// Append writes an entry in the stream's epoch, and creates a missing stream. After an error, the
// entry may or may not have been written.
func (p *Plain) Append(ctx context.Context, data []byte) error {
	b := protocol.Batch{Entries: protocol.NewEntries(data)}
	_, err := p.remote.append(ctx, b)

	refusal, refused := errors.AsType[*refusalError](err)
	switch {
	case refused && errors.Is(err, ErrNewerEpoch):
		b.Epoch = refusal.epoch
		_, err = p.remote.append(ctx, b)
	case refused && refusal.status == http.StatusConflict: // b has no other condition
		refusal.kind = ErrWrongKind
	}
	return err
}

// Recovery returns the recipient of the relay's backups and the stream's origin and backup. It is zero
// for a relay that does not tell.
func (p *Plain) Recovery(ctx context.Context) (answer protocol.Recovery, err error) {
	served := false
	err = p.remote.send(ctx, http.MethodGet, "/v1/limits", make(http.Header), nil, func(resp *http.Response) error {
		served = resp.Header.Get(protocol.RecoveryHeader) != ""
		_, err := readResponse(resp)
		return err
	})
	if err != nil || !served {
		return answer, err
	}

	err = p.remote.call(ctx, http.MethodGet, fmt.Sprint(protocol.RecoveryPath, "?stream=", p.remote.stream), nil, &answer)
	return answer, err
}

// Close ends running calls.
func (p *Plain) Close() { p.remote.close() }
