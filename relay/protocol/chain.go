package protocol

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"
)

// genesisTag is the domain separator of the genesis hash.
const genesisTag = "efema/chain/v1/genesis"

// Genesis returns the link at position 0 of a stream.
func Genesis(stream Identity) Link {
	return sha256.Sum256(append([]byte(genesisTag), stream[:]...))
}

// linkPrefixLen is the number of bytes hashed before an entry's data: previous link,
// position, epoch and length.
const linkPrefixLen = len(Link{}) + 8 + 4 + 8

// Chain computes the links of consecutive entries. It is not safe for concurrent use.
type Chain struct {
	seq  uint64
	link Link
	hash hash.Hash
	head [linkPrefixLen]byte
}

// NewChain returns a chain whose current position is seq, with the given link.
func NewChain(seq uint64, link Link) *Chain {
	return &Chain{seq: seq, link: link, hash: sha256.New()}
}

// Move resets the chain to the given position and link.
func (c *Chain) Move(seq uint64, link Link) { c.seq, c.link = seq, link }

// Seq returns the current position.
func (c *Chain) Seq() uint64 { return c.seq }

// Link returns the link at the current position.
func (c *Chain) Link() Link { return c.link }

// Next advances the chain by one entry and returns that entry's link.
func (c *Chain) Next(epoch uint32, data []byte) Link {
	c.seq++
	copy(c.head[:], c.link[:])
	binary.BigEndian.PutUint64(c.head[32:], c.seq)
	binary.BigEndian.PutUint32(c.head[40:], epoch)
	binary.BigEndian.PutUint64(c.head[44:], uint64(len(data)))
	c.hash.Reset()
	c.hash.Write(c.head[:])
	c.hash.Write(data)
	c.hash.Sum(c.link[:0])
	return c.link
}
