package protocol_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"testing"

	"pgregory.net/rapid"

	"hearth/relay/protocol"
)

func TestGenesisVectors(t *testing.T) {
	for _, v := range readVectors(t).Genesis {
		if got := protocol.Genesis(protocol.Identity(v.Stream)); !bytes.Equal(got[:], v.Link) {
			t.Errorf("Genesis(%x) = %s, want %x", v.Stream, got, v.Link)
		}
	}
}

// Links match the reference relay, up to the maximum position.
func TestLinkVectors(t *testing.T) {
	v := readVectors(t)
	for _, l := range v.Link {
		data := []byte(v.Long)
		if l.Data != "long" {
			var err error
			if data, err = hex.DecodeString(l.Data); err != nil {
				t.Fatal(err)
			}
		}
		chain := protocol.NewChain(l.Seq-1, protocol.Link(l.Previous))
		if got := chain.Next(l.Epoch, data); !bytes.Equal(got[:], l.Link) {
			t.Errorf("link of entry %d (%d bytes) = %s, want %x", l.Seq, len(data), got, l.Link)
		}
		if chain.Seq() != l.Seq || chain.Link() != protocol.Link(l.Link) {
			t.Errorf("after entry %d: Seq = %d, Link = %s", l.Seq, chain.Seq(), chain.Link())
		}
	}
}

// Chain matches a direct implementation of the link formula for any sequence of entry
// sizes.
func TestChainMatchesFormula(t *testing.T) {
	formula := func(previous protocol.Link, seq uint64, epoch uint32, data []byte) protocol.Link {
		var b bytes.Buffer
		b.Write(previous[:])
		binary.Write(&b, binary.BigEndian, seq)
		binary.Write(&b, binary.BigEndian, epoch)
		binary.Write(&b, binary.BigEndian, uint64(len(data)))
		b.Write(data)
		return sha256.Sum256(b.Bytes())
	}
	rapid.Check(t, func(t *rapid.T) {
		stream := genIdentity.Draw(t, "stream")
		want := protocol.Link(sha256.Sum256(append([]byte("efema/chain/v1/genesis"), stream[:]...)))
		if got := protocol.Genesis(stream); got != want {
			t.Fatalf("Genesis = %s, want %s", got, want)
		}
		seq := genNumber.Draw(t, "seq")
		chain := protocol.NewChain(seq, want)
		for range rapid.IntRange(1, 20).Draw(t, "entries") {
			epoch, data := uint32(genNumber.Draw(t, "epoch")), genData.Draw(t, "data")
			seq++
			want = formula(want, seq, epoch, data)
			if got := chain.Next(epoch, data); got != want || chain.Link() != want || chain.Seq() != seq {
				t.Fatalf("link of entry %d (%d bytes) = %s, want %s", seq, len(data), got, want)
			}
		}
	})
}

// Move is equivalent to NewChain.
func TestChainMove(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		seq, previous := genNumber.Draw(t, "seq"), genLink.Draw(t, "link")
		epoch, data := uint32(genNumber.Draw(t, "epoch")), genData.Draw(t, "data")
		moved := protocol.NewChain(1, protocol.Link{})
		moved.Next(2, []byte("elsewhere"))
		moved.Move(seq, previous)
		fresh := protocol.NewChain(seq, previous)
		if moved.Next(epoch, data) != fresh.Next(epoch, data) || moved.Seq() != fresh.Seq() || moved.Link() != fresh.Link() {
			t.Fatalf("after Move: got position %d, link %s; want %d, %s",
				moved.Seq(), moved.Link(), fresh.Seq(), fresh.Link())
		}
	})
}
