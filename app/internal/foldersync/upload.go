package foldersync

import "context"

const (
	// entrySize is the size in bytes at which an entry is full. Fetching one chunk
	// downloads its whole entry.
	entrySize = 1 << 20

	// batchEntries is the number of full entries that are sent together.
	batchEntries = 4
)

// upload adds a version with the content of l to the batch, and makes it the base.
func (r *round) upload(ctx context.Context, l local, version record) error {
	if err := r.uploadChunks(ctx, l); err != nil {
		return err
	}
	if r.uploadErr == nil {
		data := encode(version)
		r.entry.Records = append(r.entry.Records, data)
		r.bases = append(r.bases, l.syncedAs(version))
		r.status.Sent++
		return r.grow(ctx, len(data))
	}
	return nil
}

// uploadChunks adds the chunks of l that the stream lacks to the batch.
func (r *round) uploadChunks(ctx context.Context, l local) error {
	if len(l.Chunks) == 0 {
		return nil
	}

	file, err := r.tree.root.Open(l.disk)
	if err != nil {
		return failFile(l.Path, err)
	}
	defer file.Close()

	var end int64
	for _, c := range l.Chunks {
		offset := end
		end += int64(c.Size)
		seq, err := r.index.locate(c.Hash)
		if err != nil {
			return err
		}

		if seq != 0 || r.uploaded[c.Hash] || r.uploadErr != nil {
			continue
		}

		data, err := readChunk(file, offset, c)
		if err != nil {
			return failFile(l.Path, err)
		}

		r.entry.Chunks = append(r.entry.Chunks, data)
		r.uploaded[c.Hash] = true
		if err := r.grow(ctx, len(data)); err != nil {
			return err
		}
	}
	return nil
}

// grow accounts for n more bytes in the entry, and commits the batch when it is full.
func (r *round) grow(ctx context.Context, n int) error {
	r.entryBytes += n
	if r.entryBytes >= entrySize {
		r.closeEntry()
	}
	if len(r.outgoing) < batchEntries {
		return nil
	}
	return r.commit(ctx)
}

func (r *round) closeEntry() {
	if r.entryBytes > 0 {
		r.outgoing = append(r.outgoing, encodeEntry(r.entry))
		r.entry = entry{}
		r.entryBytes = 0
	}
}

// push sends the batch's entries. The next round learns whether they won.
func (r *round) push(ctx context.Context) error {
	r.closeEntry()
	if len(r.outgoing) == 0 {
		return nil
	}
	r.crashPoint()
	if err := r.stream.Push(r.outgoing...); err != nil {
		return err
	}
	r.outgoing = nil
	r.again = true
	r.crashPoint()
	return r.flushQueue(ctx)
}
