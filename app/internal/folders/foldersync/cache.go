package foldersync

import "crypto/sha256"

// cacheSize limits the bytes of cached chunks. Smaller changes are downloaded only once.
const cacheSize = 24 << 20

// chunkCache holds the chunks of recent entries of format 1.
type chunkCache struct {
	chunks map[hash][]byte
	order  []hash // oldest first
	size   int
}

// add caches a chunk and returns its hash.
func (c *chunkCache) add(data []byte) hash {
	const overhead = 128 // bytes per chunk in chunks and order
	h := sha256.Sum256(data)
	if _, ok := c.chunks[h]; ok {
		return h
	}

	if c.chunks == nil {
		c.chunks = make(map[hash][]byte)
	}
	c.chunks[h] = data
	c.order = append(c.order, h)
	c.size += len(data) + overhead

	for c.size > cacheSize {
		oldest := c.order[0]
		c.order = c.order[1:]
		c.size -= len(c.chunks[oldest]) + overhead
		delete(c.chunks, oldest)
	}
	return h
}
