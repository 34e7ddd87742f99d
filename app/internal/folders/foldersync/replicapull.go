package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/base/escape"
	"hearth/relay/client"
)

// pullBatchSize is the bytes of entries that are indexed in one transaction.
const pullBatchSize = 8 << 20

// acknowledge advances the client's cursor to that of the index, and returns it.
func acknowledge(x *index, stream *client.Stream) (client.Cursor, error) {
	cursor, err := x.cursor()
	if err != nil {
		return cursor, err
	}
	return cursor, stream.Ack(cursor)
}

// pull reads new entries into the index, also those before a move. It changes no files.
func (r *replica) pull(ctx context.Context) error {
	cursor, err := acknowledge(r.index, r.stream)
	if err != nil {
		return err
	}

	var batch []client.Entry
	size := 0
	commit := func() (err error) {
		cursor, err = r.indexBatch(batch, cursor)
		batch = nil
		size = 0
		return err
	}

	for e, err := range r.stream.Pull(ctx) {
		if errors.Is(err, client.ErrUnavailable) {
			// What was read stays, so that a bad connection gets past a flood of foreign entries.
			commitErr := commit()
			return cmp.Or(commitErr, err)
		}
		if err != nil {
			return err
		}

		if n := len(batch); e.Foreign && n > 0 && batch[n-1].Foreign {
			batch = batch[:n-1] // only the last cursor matters
		}

		batch = append(batch, e)
		size += len(e.Data)
		if size >= pullBatchSize {
			if err := commit(); err != nil {
				return err
			}
			r.onPull()
		}
	}

	if err := commit(); err != nil || cursor.Seq > 0 {
		return err
	}
	return r.index.setStart(nil) // a stream without a format entry has format 1
}

// indexBatch adds the entries after a cursor in one transaction, and returns the new cursor.
func (r *replica) indexBatch(batch []client.Entry, cursor client.Cursor) (client.Cursor, error) {
	var moved error
	err := r.index.transaction(func() error {
		for _, e := range batch {
			err := r.indexEntry(e, cursor.Seq == 0)
			if _, ok := errors.AsType[*MovedError](err); ok {
				moved = err
				return nil
			}
			if err != nil {
				return err
			}
			cursor = e.Cursor
		}
		return nil
	})
	return cursor, cmp.Or(err, moved)
}

// indexEntry adds an entry to the index. Entries cannot be deleted, so an invalid one is
// reported and skipped, unless it shows that the stream is not a folder.
func (r *replica) indexEntry(e client.Entry, first bool) error {
	decoded, err := decodeEntry(e.Data)
	if err != nil && !e.Foreign && (first || errors.Is(err, ErrNewerFormat)) {
		return err
	}

	moved := err == nil && decoded.MovedTo != ""
	if moved && decoded.ends(e) {
		return &MovedError{Stream: decoded.MovedTo}
	}

	if first {
		if err := r.index.setStart(decoded.Start); err != nil {
			return err
		}
	}

	switch {
	case e.Foreign || moved:
		r.onForeign()
	case err == nil && decoded.format < r.index.format():
		if r.index.hasJoined { // these entries stay in the log after their writer is cured
			r.invalid[entryLabel(e)] = errSplitWriter
		}
	case err != nil || decoded.format != r.index.format():
		r.invalid[entryLabel(e)] = errInvalidVersion
	default:
		if err := r.apply(e, decoded); err != nil {
			return err
		}
	}
	return r.index.addEntry(e)
}

func entryLabel(e client.Entry) string { return fmt.Sprintf("entry %d", e.Cursor.Seq) }

// apply follows the rules of docs/design/sync.md, so that all readers agree.
func (r *replica) apply(e client.Entry, decoded entry) error {
	included, err := r.indexContent(e, decoded)
	if err != nil {
		return err
	}

	err = r.eachRecord(e, decoded.History, func(v record, n int) error { return r.index.addVersion(v, e.Cursor.Seq, n) })
	if err != nil {
		return err
	}

	skipped := make(map[hash]bool) // the chunks of incomplete versions
	err = r.eachRecord(e, decoded.Records, func(v record, n int) error {
		// A version that met a restore or a clean-up may lack chunks. Its author resends it.
		if complete, err := r.index.hasChunks(v, included); err != nil || !complete {
			for _, c := range v.Chunks {
				skipped[c.Hash] = true
			}
			return err
		}
		r.newest = e.Cursor.Seq
		r.onVersion(v.Path)
		if err := r.index.addVersion(v, e.Cursor.Seq, len(decoded.History)+n); err != nil {
			return err
		}
		return r.index.advanceHead(v)
	})
	if err != nil {
		return err
	}
	if err := r.index.checkPlaces(skipped); err != nil {
		return err
	}

	for _, p := range decoded.Purges {
		r.onVersion(".")
		if err := r.index.addPurge(p); err != nil {
			return err
		}
	}

	// A seal binds no position, so the cursor is what stops a replay.
	if decoded.Retire != nil && decoded.Retire.After == e.Previous.String() {
		return r.index.retire(decoded.Retire.Blobs)
	}
	return nil
}

// indexContent adds the chunks, blobs and chunk lists of an entry, and returns its chunks.
func (r *replica) indexContent(e client.Entry, decoded entry) (map[hash]bool, error) {
	included := make(map[hash]bool)
	for _, data := range decoded.Chunks {
		h := r.cache.add(data)
		included[h] = true
		if err := r.index.addChunk(h, e.Cursor.Seq); err != nil {
			return nil, err
		}
	}

	for _, a := range decoded.Blobs {
		if e.Own && !r.prompt[a.ID] {
			r.unconfirmed[a.ID] = true
		}

		added, err := r.index.announce(a)
		if err != nil {
			return nil, err
		}
		for _, p := range a.Pieces {
			included[p.Hash] = included[p.Hash] || added
		}
	}

	for _, part := range decoded.Lists {
		if err := r.index.addList(part); err != nil {
			return nil, err
		}
	}
	return included, nil
}

// eachRecord visits the valid records with their numbers, and reports the others.
func (r *replica) eachRecord(e client.Entry, records []cbor.RawMessage, visit func(record, int) error) (err error) {
	list := func(id hash) (chunks []chunk) {
		chunks, err = r.index.list(id)
		return chunks
	}

	for n, data := range records {
		v, invalid := decodeRecord(data, r.index.format(), list)
		if invalid == nil {
			err = visit(v, n)
		} else {
			r.invalid[cmp.Or(escape.Truncate(v.Path, maxPath), entryLabel(e))] = invalid
		}
		if err != nil {
			return err
		}
	}
	return nil
}
