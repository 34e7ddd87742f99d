package main

import (
	"errors"
	"testing"

	"hearth/relay/protocol"
)

// pageOf encodes the first page of a stream with the given entry sizes.
func pageOf(sizes ...int) []byte {
	stream := protocol.Identity{1, 2, 3}
	page := protocol.AppendPage(nil, stream, 7, uint64(len(sizes)), len(sizes))
	chain := protocol.NewChain(0, protocol.Genesis(stream))
	for i, n := range sizes {
		data := make([]byte, n)
		link := chain.Next(7, data)
		page = protocol.Entry{Seq: chain.Seq(), Epoch: 7, Link: link, Data: data, EndsBatch: i%2 == 1}.Append(page)
	}
	return page
}

// The reader handles every length encoding and advances to the last entry.
func TestReader(t *testing.T) {
	page := pageOf(0, 1, 23, 24, 255, 256, 65_535, 65_536, 0)
	for _, verify := range []bool{false, true} {
		r := reader{verify: verify}
		n, err := r.consume(page)
		if err != nil || n != 9 || r.cursor.Seq != 9 {
			t.Errorf("verify %t: got %d entries up to %d, %v; want 9", verify, n, r.cursor.Seq, err)
		}
		if r.cursor.Link == (protocol.Link{}) || r.cursor.Stream != (protocol.Identity{1, 2, 3}) {
			t.Errorf("verify %t: unexpected cursor %v", verify, r.cursor)
		}
	}
}

// Truncated pages and trailing data are rejected.
func TestReaderMalformed(t *testing.T) {
	page := pageOf(3, 300)
	for end := range page {
		if _, err := new(reader).consume(page[:end]); !errors.Is(err, errPage) {
			t.Fatalf("truncated at %d of %d: got %v, want errPage", end, len(page), err)
		}
	}
	if _, err := new(reader).consume(append(page, 0)); !errors.Is(err, errPage) {
		t.Errorf("trailing byte: got %v, want errPage", err)
	}
}

func TestReaderVerifies(t *testing.T) {
	page := pageOf(3, 300)
	page[len(page)-10] ^= 1
	if _, err := (&reader{verify: true}).consume(page); err == nil {
		t.Error("corrupt entry was not detected")
	}
}
