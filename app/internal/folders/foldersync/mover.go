package foldersync

import (
	"context"
	"os"
	"slices"
)

// mover copies a folder from one stream to another.
type mover struct {
	from, to *replica
	tree     *tree
	packer   *packer
	entries  *entryWriter
	heads    []record // the current batch
	bytes    int64

	// onLost, if set, receives the heads whose content cannot be read. Otherwise they stop the move.
	onLost func([]record) error

	progress   *progress
	crashPoint func() // is called between the steps; tests abort there
}

// copyAfter copies the versions after a position, and the heads that the new stream lacks.
func (m *mover) copyAfter(ctx context.Context, seq uint64) error {
	if err := m.from.pull(ctx); err != nil {
		return err
	}
	if err := m.to.pull(ctx); err != nil {
		return err
	}

	purges, err := m.from.index.purges("true")
	if err != nil {
		return err
	}
	copied, err := m.to.index.purgedVersions("logged")
	if err != nil {
		return err
	}
	m.entries.addPurges(slices.DeleteFunc(purges, func(p purge) bool { return copied[p.Version] }))

	if err := m.copyHistory(ctx, seq); err != nil {
		return err
	}

	var total int64
	if err := m.from.index.heads(func(head record) error { total += head.size(); return nil }); err != nil {
		return err
	}
	m.progress.restart()
	m.progress.expect(workload{bytes: total})

	err = m.from.index.heads(func(head record) error {
		if f, err := m.to.index.file(head.Path); err != nil || f.head.Vector.includes(head.Vector) {
			return err
		}
		m.heads = append(m.heads, head)
		m.bytes += head.size()
		if len(m.heads) < batchFiles && m.bytes < maxBatchBytes {
			return nil
		}
		return m.copyHeads(ctx)
	})
	if err != nil {
		return err
	}
	return m.copyHeads(ctx)
}

// copyHistory copies the versions after a position. It keeps those of different entries apart,
// because changes and mass changes are derived from positions.
func (m *mover) copyHistory(ctx context.Context, after uint64) error {
	size := 0
	return m.from.index.versionsAfter(after, func(v record, seq uint64) error {
		if logged, err := m.to.index.isLogged(v); err != nil || logged { // by an earlier attempt
			return err
		}

		if seq != after {
			m.entries.closeEntry()
			after = seq
		}

		m.entries.addHistory(v)
		size += len(v.Path) + (1+len(v.Chunks))*pieceBytes
		if size < batchEntries*entrySize {
			return nil
		}

		size = 0
		return m.to.send(ctx, m.entries)
	})
}

// copyHeads copies the batch. It takes the content from the folder where it can.
func (m *mover) copyHeads(ctx context.Context) error {
	var missing []hash
	for _, head := range m.heads {
		hashes, err := m.copyLocal(ctx, head)
		if err != nil {
			return err
		}
		missing = append(missing, hashes...)
	}

	if err := m.from.fetch(ctx, missing, func(h hash, data []byte) error { return m.store(ctx, h, data) }); err != nil {
		return err
	}
	if err := m.packer.finish(ctx); err != nil {
		return err
	}

	var lost []record
	for _, head := range m.heads {
		complete, err := m.to.index.hasChunks(head, m.packer.chunks)
		switch {
		case err != nil:
			return err
		case complete:
			m.entries.addRecord(head)
		case m.onLost == nil:
			return failFile(head.Path, errLost)
		default:
			lost = append(lost, head)
		}
	}
	if len(lost) > 0 {
		if err := m.onLost(lost); err != nil {
			return err
		}
	}

	m.crashPoint()
	if err := m.to.send(ctx, m.entries); err != nil {
		return err
	}

	m.heads = nil
	m.bytes = 0
	clear(m.packer.chunks)
	return m.to.pull(ctx)
}

// copyLocal copies the chunks of head that its file still holds, and returns the others.
func (m *mover) copyLocal(ctx context.Context, head record) (missing []hash, err error) {
	var file *os.File // reading fails while it is nil
	if at, _ := m.tree.lookup(head.Path); at.isFile() && !isPlaceholder(at.info) {
		file, _ = m.tree.root.Open(at.disk)
		defer file.Close()
	}

	var data []byte
	for offset, c := range head.extents() {
		_, found, err := m.to.locate(c.Hash)
		if err != nil {
			return nil, err
		}
		if found {
			m.progress.advance(int64(c.Size))
			continue
		}

		if data, err = readChunk(data, file, offset, c); err != nil {
			missing = append(missing, c.Hash)
		} else if err := m.store(ctx, c.Hash, data); err != nil {
			return nil, err
		}
	}
	return missing, nil
}

func (m *mover) store(ctx context.Context, h hash, data []byte) error {
	m.progress.advance(int64(len(data)))
	return m.packer.add(ctx, h, data)
}
