package store

import (
	"fmt"
	"time"

	"hearth/relay/protocol"
)

// maxSealed is the size in bytes at which a sealed batch is assumed to have lost its end
// marker, which the hash chain does not cover.
const maxSealed = 4 * protocol.MaxBody

// ChainVerifier checks a stream segment by segment from its first entry: positions are
// consecutive, links match the hash chain, epochs never decrease, and segment counts are
// correct.
//
// Hashing is expensive, so it is returned to the caller as [HashJob] values, which may
// run concurrently and in any order.
type ChainVerifier struct {
	ref   Ref
	kind  Kind
	seq   uint64
	link  protocol.Link // stored link at seq
	epoch uint32
	bytes uint64
	ts    time.Time // time of the latest event

	envelopes *envelopeChecker // nil if they are trusted

	// The batch in progress.
	inBatch bool
	sealed  bool // all its entries so far are sealed
	batch   Keyed
}

// Keyed is an entry of the dedup index: a batch of sealed entries, or an event whose ID
// does not encode its position.
type Keyed struct {
	First uint64

	epoch  uint32
	count  int
	copied protocol.Entries // entries copied from earlier calls to Take
	wire   [][]byte         // the remaining entries

	id []byte // event ID, a JSON string
}

// Key returns the key of the batch or the event.
func (k Keyed) Key() [32]byte {
	if k.id == nil {
		return protocol.BatchKey(k.epoch, k.count, k.all)
	}
	id, _ := Text(k.id) // validated by the verifier
	return IDKey(id)
}

// all yields the data of each entry.
func (k Keyed) all(yield func([]byte) bool) {
	for data := range k.copied.All() {
		if !yield(data) {
			return
		}
	}
	for e, err := range (Page{Wire: k.wire}).All() {
		if err != nil || !yield(e.Data) {
			return // the verifier has decoded them, so err is nil
		}
	}
}

// detach returns a copy of k that does not alias segment memory.
func (k Keyed) detach() Keyed {
	for e, err := range (Page{Wire: k.wire}).All() {
		if err == nil {
			k.copied = k.copied.Add(e.Data)
		}
	}
	k.wire = nil
	return k
}

// HashJob is a part of a stream whose links have not been checked yet.
type HashJob struct {
	ref      Ref
	before   protocol.Link // stored link before the first entry
	segments []Segment

	// Keyed lists the dedup keys of the batches and events that end in this part.
	Keyed []Keyed
}

// NewChainVerifier returns a verifier positioned before the first entry of a stream.
func NewChainVerifier(ref Ref, kind Kind, id protocol.Identity) *ChainVerifier {
	return &ChainVerifier{ref: ref, kind: kind, link: protocol.Genesis(id)}
}

// CheckEnvelopes makes v require strict JSON and valid IDs in each event, for an untrusted stream.
func (v *ChainVerifier) CheckEnvelopes() { v.envelopes = new(envelopeChecker) }

// Resume moves v past entries that were verified earlier.
func (v *ChainVerifier) Resume(seq uint64, epoch uint32, link protocol.Link, bytes uint64) {
	v.seq = seq
	v.epoch = epoch
	v.link = link
	v.bytes = bytes
}

// Seq returns the position of the last entry consumed.
func (v *ChainVerifier) Seq() uint64 { return v.seq }

// Link returns the stored link at Seq.
func (v *ChainVerifier) Link() protocol.Link { return v.link }

// Epoch returns the epoch at Seq.
func (v *ChainVerifier) Epoch() uint32 { return v.epoch }

// Bytes returns the total size of entry data up to Seq.
func (v *ChainVerifier) Bytes() uint64 { return v.bytes }

// Whole reports whether a batch ends at Seq.
func (v *ChainVerifier) Whole() bool { return !v.inBatch }

// Take checks the structure of the next segments and returns a job that aliases them. On
// a *CorruptError, the job holds the segments before the corruption and the verifier must
// not advance further.
func (v *ChainVerifier) Take(segments []Segment) (HashJob, error) {
	job := HashJob{ref: v.ref, before: v.link}
	defer func() { v.batch = v.batch.detach() }()
	for i, seg := range segments {
		keyed, err := v.take(seg)
		if err != nil {
			job.segments = segments[:i]
			return job, err
		}
		job.Keyed = append(job.Keyed, keyed...)
	}
	job.segments = segments
	return job, nil
}

func (v *ChainVerifier) take(seg Segment) (keyed []Keyed, err error) {
	if seg.First != v.seq+1 {
		return nil, v.corruptf("segments are not contiguous")
	}
	bytes := 0
	batchStart, rest := seg.Wire, seg.Wire
	for len(rest) > 0 {
		e, after, err := protocol.DecodeEntry(rest)
		switch {
		case err != nil:
			return nil, v.corruptf("%w", err)
		case e.Seq != v.seq+1:
			return nil, v.corruptf("entry has position %d, expected %d", e.Seq, v.seq+1)
		case e.Epoch < v.epoch:
			return nil, v.corruptf("epoch decreases from %d to %d", v.epoch, e.Epoch)
		case v.inBatch && e.Epoch > v.epoch:
			return nil, v.corruptf("epoch changes within a batch")
		}
		if !v.inBatch {
			v.inBatch, v.sealed, batchStart = true, v.kind == Entries, rest
			v.batch = Keyed{First: e.Seq, epoch: e.Epoch}
		}
		if v.kind == Events {
			id, err := v.checkEvent(e)
			if err != nil {
				return nil, err
			}
			if id != nil {
				keyed = append(keyed, Keyed{First: e.Seq, id: id})
			}
		}
		v.sealed = v.sealed && protocol.Sealed(e.Data)
		v.batch.count++
		v.seq, v.link, v.epoch = e.Seq, e.Link, e.Epoch
		bytes += len(e.Data)
		rest = after
		if e.EndsBatch {
			if v.sealed {
				v.batch.wire = append(v.batch.wire, batchStart[:len(batchStart)-len(rest)])
				keyed = append(keyed, v.batch)
			}
			v.inBatch, v.batch = false, Keyed{}
		}
	}
	switch {
	case !v.inBatch:
	case !v.sealed:
		v.batch = Keyed{} // only sealed batches need a key
	case v.batch.copied.Bytes() > maxSealed:
		return nil, v.corruptf("batch has no end marker")
	default:
		v.batch.wire = append(v.batch.wire, batchStart)
	}
	v.bytes += uint64(bytes)
	if v.seq != seg.Last() || bytes != seg.Bytes {
		return nil, &CorruptError{Ref: v.ref, Seq: seg.First, Reason: "segment does not match its recorded count or size"}
	}
	return keyed, nil
}

// checkEvent validates an entry's envelope. It returns the event ID as a JSON string, or
// nil if the ID encodes the position.
func (v *ChainVerifier) checkEvent(e protocol.Entry) (id []byte, err error) {
	env, err := ReadEnvelope(e.Data)
	if err == nil && v.envelopes != nil {
		err = v.envelopes.check(&env, e.Data)
	}
	if err != nil {
		return nil, v.corruptf("%w", err)
	}
	stream, err := Text(env.StreamID)
	switch {
	case err != nil || stream != v.ref.Name:
		return nil, v.corruptf("event belongs to stream %.80s", env.StreamID)
	case env.Seq != e.Seq:
		return nil, v.corruptf("envelope has position %d", env.Seq)
	case e.Epoch != 0:
		return nil, v.corruptf("event has nonzero epoch %d", e.Epoch)
	case env.TS.Before(v.ts):
		return nil, v.corruptf("timestamp decreases to %s", AppendTime(nil, env.TS))
	}
	v.ts = env.TS
	if EncodesPosition(env.ID, e.Seq) {
		return nil, nil
	}
	return env.rawID, nil
}

// End checks that the consumed entries match the metadata in s. The error is a
// *CorruptError.
func (v *ChainVerifier) End(s Stream) error {
	var reason string
	switch {
	case v.seq < s.Head:
		return v.corruptf("entries are missing")
	case v.seq > s.Head:
		reason = "segment extends past the head"
	case v.inBatch:
		reason = "last batch has no end marker"
	case v.link != s.Link:
		reason = "link of the last entry does not match the stream"
	case v.epoch != s.Epoch:
		reason = fmt.Sprintf("last entry is in epoch %d, expected %d", v.epoch, s.Epoch)
	case v.bytes != s.Bytes:
		reason = fmt.Sprintf("entries total %d bytes, expected %d", v.bytes, s.Bytes)
	default:
		return nil
	}
	return &CorruptError{Ref: v.ref, Seq: s.Head, Reason: reason}
}

// corruptf returns a *CorruptError for the next position.
func (v *ChainVerifier) corruptf(format string, args ...any) error {
	return &CorruptError{Ref: v.ref, Seq: v.seq + 1, Reason: fmt.Errorf(format, args...).Error()}
}

// Check recomputes and compares the links. The error is a *CorruptError.
func (j HashJob) Check() error {
	chain := protocol.NewChain(0, j.before)
	for i, seg := range j.segments {
		if i == 0 {
			chain.Move(seg.First-1, j.before)
		}
		for rest := seg.Wire; len(rest) > 0; {
			e, after, err := protocol.DecodeEntry(rest)
			if err != nil {
				return &CorruptError{Ref: j.ref, Seq: chain.Seq() + 1, Reason: err.Error()}
			}
			if chain.Next(e.Epoch, e.Data) != e.Link {
				return &CorruptError{Ref: j.ref, Seq: e.Seq, Reason: "link does not match the hash chain"}
			}
			rest = after
		}
	}
	return nil
}
