package archive

import (
	"errors"
	"slices"

	"hearth/relay/store"
)

// ErrNeedsPacks is returned by [Reader.Next] for an archive with packs, unless the caller has said where they are.
var ErrNeedsPacks = errors.New("it is an incremental backup, whose older entries are in other files")

// PackSource reads the copies of an archive's packs.
type PackSource interface {
	// Find reports whether each pack of a stream has a sound copy.
	Find(s store.Stream, packs []Pack) (bool, error)

	// Read returns a sound copy of a pack that Find has found, and its index. The copy is valid until the next call.
	Read(s store.Stream, p Pack) (i int, sealed []byte, err error)
}

// packReader is the part of a [Reader] that handles packs.
type packReader struct {
	source PackSource
	skip   bool

	listed []Pack        // of the next stream
	unread []Pack        // of the current stream
	end    uint64        // of the current stream's last pack
	block  *decompressor // holds unread[0], unless it is empty

	omitting bool     // a pack of the current stream is lost
	lost     []string // names of such streams
}

// UsePacks makes r return the segments of packs like those in the file. If both copies of a pack
// are lost, r leaves out all records of its stream, and adds the stream to [Manifest.Lacking] and
// [Reader.LostStreams]. Call it before Next.
func (r *Reader) UsePacks(source PackSource) { r.packs.source = source }

// SkipPacks makes r trust the records of packs, and leave out their segments. Call it before Next.
func (r *Reader) SkipPacks() { r.packs.skip = true }

// LostStreams returns the names of the streams that r has left out so far.
func (r *Reader) LostStreams() []string { return slices.Clone(r.packs.lost) }

// readPack notes a pack of the next stream.
func (r *Reader) readPack(body []byte) error {
	p, err := ParsePack(body)
	ascending := p.End.Seq > End(r.stream, r.packs.listed).Seq
	if err != nil || !ascending || !r.manifest.Packed {
		return r.corrupt(err, "invalid or misplaced pack record")
	}

	r.packs.listed = append(r.packs.listed, p)
	return nil
}

// checkPacksEnd checks that a record of this kind may follow the listed packs.
func (r *Reader) checkPacksEnd(kind byte) error {
	if len(r.packs.listed) > 0 && kind != kindStream {
		return r.corrupt(nil, "a pack record precedes no stream")
	}
	return nil
}

// startPacks looks for the packs of the stream that has just begun.
func (r *Reader) startPacks() (err error) {
	p := &r.packs
	listed := p.listed
	end := End(r.stream, listed)
	p.listed = nil
	p.end = end.Seq
	p.omitting = false
	if len(listed) == 0 {
		return nil
	}
	if p.skip {
		r.skipTo(end)
		return nil
	}

	found, err := p.source.Find(r.stream, listed)
	if err != nil {
		return err
	}
	if !found {
		p.omitting = true
		p.lost = append(p.lost, r.stream.Name)
		r.manifest.Lacking = append(r.manifest.Lacking, r.stream.Name)
		r.skipTo(end)
		return nil
	}

	p.unread = listed
	if p.block == nil {
		p.block, err = newDecompressor()
	}
	return err
}

func (r *Reader) skipTo(at Position) { r.verifier.Resume(at.Seq, at.Epoch, at.Link, at.Bytes) }

// omits reports whether the record that r has just read belongs to a stream with a lost pack.
func (r *Reader) omits() bool { return r.packs.omitting && !r.streamsDone }

// readPacked returns the next segment of the current stream's packs.
func (r *Reader) readPacked() (Record, error) {
	p := &r.packs
	if len(p.block.unread) == 0 {
		i, sealed, err := p.source.Read(r.stream, p.unread[0])
		if err != nil {
			return Record{}, err
		}
		if err := r.expandPack(i, sealed); err != nil {
			return Record{}, err
		}
	}

	kind, body, err := r.nextInBlock(p.block)
	if err != nil {
		return Record{}, err
	}
	if kind != kindBare {
		return Record{}, r.corrupt(nil, "a pack holds a record of kind %q", kind)
	}

	record, err := r.readSegment(body, true)
	if err != nil || len(p.block.unread) > 0 {
		return record, err
	}

	if positionOf(r.verifier) != p.unread[0].End {
		return Record{}, r.corrupt(nil, "a pack of stream %q does not match its record", r.stream.Name)
	}
	p.unread = p.unread[1:]
	return record, nil
}

// expandPack decrypts and expands a copy of the next pack.
func (r *Reader) expandPack(i int, sealed []byte) error {
	p := r.packs.unread[0]
	if len(sealed) != int(p.Size) {
		return r.corrupt(nil, "a pack of stream %q does not match its record", r.stream.Name)
	}

	block, err := p.open(i, sealed)
	if err != nil {
		return r.corrupt(err, "the key of a pack of stream %q is wrong", r.stream.Name)
	}
	return r.readBlock(r.packs.block, block)
}
