package foldersync

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"io"
	"os"

	cdc "github.com/PlakarKorp/go-cdc-chunkers"
	_ "github.com/PlakarKorp/go-cdc-chunkers/chunkers/fastcdc" // registers fastCDC
	"github.com/restic/chunker"
	"github.com/zeebo/blake3"
)

// Chunking is part of each format: equal files must have equal chunks on all computers.
const (
	polynomial  = chunker.Pol(0x3DA3358B4DC173)
	minChunk1   = 16 << 10
	maxChunk1   = 256 << 10
	averageBits = 16 // a boundary follows minChunk1 after 64 KiB on average

	fastCDC      = "fastcdc-v1.0.0"
	minChunk2    = 384 << 10
	normalChunk2 = 512 << 10
	maxChunk2    = 2 << 20
)

type hash = [sha256.Size]byte

// chunk identifies a piece of a file.
type chunk struct {
	_    struct{} `cbor:",toarray"`
	Hash hash
	Size uint32
}

// chunkOf hashes data. Chunks that format 1 could hold use its hash, so that they keep their
// names when a folder moves. BLAKE3 is five times as fast on processors without SHA
// instructions.
func chunkOf(data []byte) chunk {
	c := chunk{Size: uint32(len(data))}
	if len(data) <= maxChunk1 {
		c.Hash = sha256.Sum256(data)
	} else {
		c.Hash = blake3.Sum256(data)
	}
	return c
}

// prefix shortens a hash for tables in which a collision only costs time or space.
func prefix(h hash) int64 { return int64(binary.BigEndian.Uint64(h[:])) }

// splitter cuts files into chunks. It reuses its buffers.
type splitter struct {
	reader *bufio.Reader
	fast   *cdc.Chunker
}

// open returns a function that reads the next chunk of r, which is empty at the end. A chunk
// is valid until the next call.
func (s *splitter) open(r io.Reader, f format) (next func() ([]byte, error), err error) {
	if f == format1 {
		return s.openRabin(r), nil
	}

	if s.fast == nil {
		s.fast, err = cdc.NewChunker(fastCDC, r, &cdc.ChunkerOpts{MinSize: minChunk2, NormalSize: normalChunk2, MaxSize: maxChunk2})
		if err != nil {
			return nil, err
		}
	}
	s.fast.Reset(r)
	return s.fast.Next, nil
}

func (s *splitter) openRabin(r io.Reader) func() ([]byte, error) {
	if s.reader == nil {
		s.reader = bufio.NewReaderSize(nil, maxChunk1)
	}
	s.reader.Reset(r)

	rabin := chunker.NewBase(polynomial, chunker.WithBaseBoundaries(minChunk1, maxChunk1), chunker.WithBaseAverageBits(averageBits))
	return func() ([]byte, error) {
		data, err := s.reader.Peek(maxChunk1)
		if n := rabin.NextSplitPoint(data); n > 0 {
			data = data[:n]
		}
		_, _ = s.reader.Discard(len(data)) // the data is buffered
		return data, err
	}
}

// readChunk reads c from a file, or returns errChanged if the file holds other data there.
// It reuses the memory of buffer.
func readChunk(buffer []byte, file *os.File, offset int64, c chunk) ([]byte, error) {
	if cap(buffer) < int(c.Size) {
		buffer = make([]byte, c.Size)
	}
	data := buffer[:c.Size]
	_, err := file.ReadAt(data, offset)
	if errors.Is(err, io.EOF) || err == nil && chunkOf(data) != c {
		err = errChanged
	}
	return data, err
}
