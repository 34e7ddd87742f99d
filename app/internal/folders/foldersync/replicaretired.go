package foldersync

import (
	"context"
	"errors"

	"hearth/relay/client"
)

// pullContent is like pull, but indexes only chunks and blobs. It ignores retirements, and ends
// without an error at a move.
func (r *replica) pullContent(ctx context.Context) error {
	cursor, err := r.index.cursor()
	if err != nil {
		return err
	}

	var batch []client.Entry
	size := 0
	for e, err := range r.stream.Read(ctx, cursor, 0) {
		if err != nil {
			return errors.Join(err, r.commitContent(batch))
		}
		if decoded, err := decodeEntry(e.Data); err == nil && decoded.ends(e) {
			break
		}
		if e.Foreign {
			continue
		}

		batch = append(batch, e)
		size += len(e.Data)
		if size < pullBatchSize {
			continue
		}
		if err := r.commitContent(batch); err != nil {
			return err
		}
		batch = nil
		size = 0
	}
	return r.commitContent(batch)
}

func (r *replica) commitContent(batch []client.Entry) error {
	return r.index.transaction(func() error {
		cursor, err := r.index.cursor() // another process may have been faster
		if err != nil {
			return err
		}

		for _, e := range batch {
			decoded, err := decodeEntry(e.Data)
			if err != nil || e.Cursor.Seq <= cursor.Seq { // a sync has reported the invalid ones
				continue
			}

			if decoded.Start != nil && cursor.Seq == 0 {
				if err := r.index.setStart(decoded.Start); err != nil {
					return err
				}
			}
			if _, err := r.indexContent(e, decoded); err != nil {
				return err
			}
			if err := r.index.addEntry(e); err != nil {
				return err
			}
			cursor = e.Cursor
		}
		return r.index.readFolder()
	})
}

// uploadFrom stores and announces the chunks of versions that r cannot fetch. It leaves out those
// that source cannot deliver either. progress receives bytes.
func (r *replica) uploadFrom(ctx context.Context, source *replica, versions []record, progress func(done, total int64)) error {
	var hashes []hash
	var done, total int64
	seen := make(map[hash]bool)
	for _, v := range versions {
		for _, c := range v.Chunks {
			_, found, err := r.locate(c.Hash)
			if err != nil {
				return err
			}
			if !found && !seen[c.Hash] {
				seen[c.Hash] = true
				hashes = append(hashes, c.Hash)
				total += int64(c.Size)
			}
		}
	}

	p := newPacker(r, blobSize)
	defer p.wait()
	err := source.fetch(ctx, hashes, func(h hash, data []byte) error {
		done += int64(len(data))
		progress(done, total)
		return p.add(ctx, h, data)
	})
	if err != nil {
		return err
	}

	if err := p.finish(ctx); err != nil {
		return err
	}
	return r.update(ctx)
}
