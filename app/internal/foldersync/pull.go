package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"hearth/internal/escape"
	"hearth/relay/client"
)

// pullBatchSize is the bytes of entries that are indexed in one transaction.
const pullBatchSize = 8 << 20

// acknowledge advances the client's cursor to that of the index, and returns it.
func (f *Folder) acknowledge() (client.Cursor, error) {
	cursor, err := f.index.cursor()
	if err != nil {
		return cursor, err
	}
	return cursor, f.stream.Ack(cursor)
}

// pull reads new entries into the index. It changes no files.
func (p *pass) pull(ctx context.Context) error {
	cursor, err := p.acknowledge()
	if err != nil {
		return err
	}

	var batch []client.Entry
	size := 0
	commit := func() error {
		for _, e := range batch {
			if err := p.indexEntry(e, cursor.Seq == 0); err != nil {
				return err
			}
			cursor = e.Cursor
		}
		batch, size = nil, 0
		return nil
	}

	for e, err := range p.stream.Pull(ctx) {
		if err != nil {
			return err
		}
		batch = append(batch, e)
		size += len(e.Data)
		if size >= pullBatchSize {
			if err := p.index.transaction(commit); err != nil {
				return err
			}
			p.report(Syncing)
		}
	}

	return p.index.transaction(commit)
}

// indexEntry adds an entry to the index. Entries cannot be deleted, so an invalid one is
// reported and skipped, unless it shows that the stream is not a folder.
func (p *pass) indexEntry(e client.Entry, first bool) error {
	seq := e.Cursor.Seq
	label := fmt.Sprintf("entry %d", seq)
	decoded, err := decodeEntry(e.Data)
	if err != nil {
		if first || errors.Is(err, ErrNewerFormat) {
			return err
		}
		p.invalid[label] = errInvalidVersion
		return p.index.addEntry(e)
	}

	included := make(map[hash]bool, len(decoded.Chunks))
	for _, data := range decoded.Chunks {
		h := p.fetcher.add(data)
		included[h] = true
		if err := p.index.addChunk(h, seq); err != nil {
			return err
		}
	}

	for n, data := range decoded.Records {
		r, err := decodeRecord(data)
		if err != nil {
			p.invalid[cmp.Or(escape.Truncate(r.Path, maxPath), label)] = err
			continue
		}
		// A version that was sent during a restore may lack chunks. Its author resends it.
		complete, err := p.hasChunks(r, included)
		if complete {
			err = p.index.addVersion(r, seq, n)
		}
		if err != nil {
			return err
		}
	}

	return p.index.addEntry(e)
}

// hasChunks reports whether all chunks of r are in included or in the index.
func (p *pass) hasChunks(r record, included map[hash]bool) (bool, error) {
	for _, c := range r.Chunks {
		if included[c.Hash] {
			continue
		}
		if seq, err := p.index.locate(c.Hash); seq == 0 {
			return false, err
		}
	}
	return true, nil
}
