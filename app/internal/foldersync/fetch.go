package foldersync

import (
	"context"
	"crypto/sha256"
	"fmt"

	"hearth/relay/client"
)

// cacheSize limits the bytes of cached chunks. Smaller changes are downloaded only once.
const cacheSize = 24 << 20

// fetcher reads chunks from the stream, and caches those of recent entries.
type fetcher struct {
	index  *index
	stream *client.Stream
	cache  map[hash][]byte
	order  []hash // oldest first
	size   int
}

func newFetcher(x *index, stream *client.Stream) *fetcher {
	return &fetcher{index: x, stream: stream, cache: make(map[hash][]byte)}
}

// add caches a chunk and returns its hash.
func (f *fetcher) add(data []byte) hash {
	const overhead = 128 // bytes per chunk in cache and order
	h := sha256.Sum256(data)
	if _, ok := f.cache[h]; ok {
		return h
	}

	f.cache[h] = data
	f.order = append(f.order, h)
	f.size += len(data) + overhead

	for f.size > cacheSize {
		oldest := f.order[0]
		f.order = f.order[1:]
		f.size -= len(f.cache[oldest]) + overhead
		delete(f.cache, oldest)
	}
	return h
}

// fetch returns the verified data of a chunk.
func (f *fetcher) fetch(ctx context.Context, h hash) (data []byte, err error) {
	if data, ok := f.cache[h]; ok {
		return data, nil
	}

	seq, err := f.index.locate(h)
	if err != nil {
		return nil, err
	}

	cursor, err := f.index.cursorBefore(seq)
	if err != nil {
		return nil, err
	}

	for e, err := range f.stream.Read(ctx, cursor, 1) {
		if err != nil {
			return nil, err
		}
		decoded, _ := decodeEntry(e.Data) // an invalid entry lacks the chunk
		for _, c := range decoded.Chunks {
			if f.add(c) == h {
				data = c
			}
		}
	}

	if data == nil {
		return nil, fmt.Errorf("%w: entry %d has changed", client.ErrDiverged, seq)
	}
	return data, nil
}

// source returns a function that fetches the chunks of the file at name.
func (f *fetcher) source(ctx context.Context, name string) func(chunk) ([]byte, error) {
	return func(c chunk) ([]byte, error) {
		data, err := f.fetch(ctx, c.Hash)
		if err == nil && len(data) != int(c.Size) {
			err = failFile(name, errInvalidVersion)
		}
		return data, err
	}
}
