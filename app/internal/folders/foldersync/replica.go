package foldersync

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"hearth/app/internal/folders/flowcontrol"
	"hearth/internal/base/wake"
	"hearth/relay/client"
)

// requestRetry is the pause between the attempts of a request.
const requestRetry = time.Second

// replica is a stream together with the index of its log.
type replica struct {
	index      *index
	stream     *client.Stream
	connection *flowcontrol.Connection
	retired    map[hash][]place // pieces of retired blobs that the relay still has; nil in a sync
	invalid    map[string]error // problems with entries
	cache      chunkCache
	newest     uint64 // the position of the last pulled entry with versions
	onPull     func() // is called now and then during a long pull or check
	retries    int    // how often fill repeats a download while the relay is unavailable

	damaged map[client.BlobID]bool // missing or corrupt: no safe copy, but some pieces may be intact
	lost    map[client.BlobID]bool // blobs that are not read at all
	corrupt map[place]bool         // pieces that are not read again

	// See confirmUploads.
	unconfirmed map[client.BlobID]bool // this computer's blobs whose announcements have been pulled
	prompt      map[client.BlobID]bool // blobs that were announced within promptAnnouncement of their put

	// Set in the background: requests wait for their window, and for the end of a short outage.
	queued   bool
	patience time.Duration
	outage   atomic.Pointer[error] // while a request waits for its end

	evidence evidence // what the relay has said about the content that a change would drop

	onVersion func(name string) // is called for each pulled version, and with "." for purges
	onForeign func()            // is called when a pull skips entries that a writer without the key has added
}

func newReplica(x *index, stream *client.Stream) *replica {
	return &replica{
		index: x, stream: stream, connection: newConnection(flowcontrol.MinWindow), invalid: make(map[string]error), evidence: newEvidence(),
		damaged: make(map[client.BlobID]bool), lost: make(map[client.BlobID]bool), corrupt: make(map[place]bool),
		unconfirmed: make(map[client.BlobID]bool), prompt: make(map[client.BlobID]bool),
		onPull: func() {}, onVersion: func(string) {}, onForeign: func() {},
	}
}

// request runs one put or read of n bytes. It repeats it during an outage, at first without a pause.
func (r *replica) request(ctx context.Context, w *flowcontrol.Window, n int64, request func() error) error {
	defer r.outage.Store(nil)

	err := w.Run(ctx, n, r.queued, request)
	start := time.Now()
	for errors.Is(err, client.ErrUnavailable) && time.Since(start) < r.patience {
		err = w.Run(ctx, n, r.queued, request)
		if errors.Is(err, client.ErrUnavailable) {
			r.outage.Store(new(err))
			if !wake.Sleep(ctx, requestRetry) {
				return ctx.Err()
			}
		}
	}
	return err
}

// locate returns a place of a chunk in a blob without known damage.
func (r *replica) locate(h hash) (at place, found bool, err error) {
	at, found, err = r.source(h)
	return at, found && !r.damaged[at.blob], err
}

// source returns the place from which to read a chunk. It is in a damaged blob only if no
// other blob holds the chunk.
func (r *replica) source(h hash) (at place, found bool, err error) {
	places, err := r.index.places(h)
	for _, p := range append(places, r.retired[h]...) {
		switch {
		case r.lost[p.blob] || r.corrupt[p]:
		case !r.damaged[p.blob]:
			return p, true, err
		case !found:
			at, found = p, true
		}
	}
	return at, found, err
}

// canFetch reports whether all chunks of v are in blobs without known damage. It sends no request.
func (r *replica) canFetch(v record) (bool, error) {
	for _, c := range v.Chunks {
		if _, found, err := r.locate(c.Hash); err != nil || !found {
			return false, err
		}
	}
	return true, nil
}

// canRead is like canFetch, but also accepts the pieces of a damaged blob after it has read them.
func (r *replica) canRead(ctx context.Context, v record) (bool, error) {
	doubtful := make(map[hash]bool)
	for _, c := range v.Chunks {
		at, found, err := r.source(c.Hash)
		if err != nil || !found {
			return false, err
		}
		if r.damaged[at.blob] {
			doubtful[c.Hash] = true
		}
	}

	err := r.fetch(ctx, slices.Collect(maps.Keys(doubtful)), func(h hash, _ []byte) error {
		delete(doubtful, h)
		return nil
	})
	return len(doubtful) == 0, err
}

// addDamage adds what other knows about unreadable blobs and pieces.
func (r *replica) addDamage(other *replica) {
	maps.Copy(r.damaged, other.damaged)
	maps.Copy(r.lost, other.lost)
	maps.Copy(r.corrupt, other.corrupt)
}

// losses returns the number of blobs and pieces that have turned out to be unreadable.
func (r *replica) losses() int { return len(r.lost) + len(r.corrupt) }

// listBlobs returns the relay's blobs, and marks the other announced ones as damaged.
func (r *replica) listBlobs(ctx context.Context) (map[client.BlobID]client.Blob, error) {
	listed := make(map[client.BlobID]client.Blob)
	for b, err := range r.stream.Blobs(ctx) {
		if err != nil {
			return nil, err
		}
		listed[b.ID] = b
	}

	live, err := r.index.liveBlobs()
	clear(r.damaged)
	clear(r.lost)
	clear(r.unconfirmed)
	for _, id := range live {
		if _, ok := listed[id]; !ok {
			r.damaged[id] = true
		}
	}
	return listed, err
}

// send appends the entries of w.
func (r *replica) send(ctx context.Context, w *entryWriter) error {
	if err := r.stream.Push(w.take()...); err != nil {
		return err
	}
	return r.stream.Flush(ctx)
}

// appendAtHead appends an entry only if the index holds all earlier ones, and reports
// whether it did. build receives the cursor that the entry will follow.
func (r *replica) appendAtHead(ctx context.Context, build func(after client.Cursor) entry) (bool, error) {
	cursor, err := r.index.cursor()
	if err != nil {
		return false, err
	}

	if cursor.Seq > 0 {
		err := r.stream.AppendAfter(ctx, cursor, encodeEntry(build(cursor)))
		if !errors.Is(err, client.ErrOutOfPlace) {
			return err == nil, err
		}
	}

	for e, err := range r.stream.Read(ctx, cursor, 0) {
		if !e.Foreign {
			return false, err
		}
	}

	// The stream may end with a key entry that no pull delivers. An empty entry has a cursor.
	if err := r.stream.Push(encodeEntry(entry{format: r.index.format()})); err != nil {
		return false, err
	}
	return false, r.stream.Flush(ctx)
}
