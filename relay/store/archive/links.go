package archive

import (
	"hearth/relay/protocol"
)

// Links do not compress, and would be two thirds of a compressed stream of events. They follow from
// the data, so a bare segment has zeros in their place. The link in the stream's record still
// proves every entry.

// clearLinks turns the entries of a segment into those of a bare one, advances chain, and returns the
// last entry with its link. It reports false at the first entry that is invalid or does not continue chain.
func clearLinks(wire []byte, chain *protocol.Chain) (last protocol.Entry, ok bool) {
	for len(wire) > 0 {
		e, rest, err := protocol.DecodeEntry(wire)
		if err != nil || chain.Next(e.Epoch, e.Data) != e.Link {
			return last, false
		}

		last = e
		e.Link = protocol.Link{}
		e.Append(wire[:0]) // in place, as an entry has only one encoding
		wire = rest
	}
	return last, true
}

// fillLinks undoes clearLinks. It reports false at the first entry that is invalid or has a link.
func fillLinks(wire []byte, chain *protocol.Chain) bool {
	for len(wire) > 0 {
		e, rest, err := protocol.DecodeEntry(wire)
		if err != nil || e.Link != (protocol.Link{}) {
			return false
		}

		e.Link = chain.Next(e.Epoch, e.Data)
		e.Append(wire[:0])
		wire = rest
	}
	return true
}
