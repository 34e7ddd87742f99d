package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"hearth/relay/client/internal/state"
	"hearth/relay/protocol"
)

// reportStuck tells the relay that the app has stopped before e. The relay has served that
// entry, and would otherwise show its owner that the app is up to date.
func (s *Stream) reportStuck(ctx context.Context, e Entry) {
	header := http.Header{protocol.StuckHeader: {strconv.FormatUint(uint64(e.Epoch), 10)}}
	s.report(ctx, fmt.Sprint(s.remote.entriesPath(), "?limit=1&after=", e.Previous), header)
}

// reportProgress presents the cursor of the last entry that a read has delivered, so that the relay
// knows that the app supports its epoch. It does so once for each epoch. It also does so if the read
// has started where the previous read did, which could look like a stuck app.
func (s *Stream) reportProgress(ctx context.Context, from Cursor, last Entry) {
	if last.Epoch == 0 || last.Cursor.Seq == 1 {
		return
	}

	repeated := s.lastReadFrom.Swap(from.Seq) == from.Seq
	newer := s.reportedEpoch.Swap(last.Epoch) < last.Epoch
	if repeated || newer {
		s.report(ctx, fmt.Sprintf("/v1/wait?timeout=0&watch=%s:%s", s.remote.stream, last.Cursor), make(http.Header))
	}
}

// report sends a request that only informs the relay. It gives up soon, because it delays the app.
func (s *Stream) report(ctx context.Context, path string, header http.Header) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()

	_ = s.remote.send(ctx, http.MethodGet, path, header, nil, func(resp *http.Response) error { // later reads inform the relay too
		_, err := readResponse(resp)
		return err
	})
}

// reportOutdated sends the queue if a pull has stopped at a newer epoch before Sync could do so. The
// refusal shows the relay's owner that the app has items that it cannot send.
//
// The pull has not checked every receipt, so nothing may be appended. The stream's epoch is above
// Options.Epoch, so the relay either refuses a batch up to that epoch, or confirms that it has the
// batch already. But it could accept a batch that a newer version has queued before a downgrade.
func (s *Stream) reportOutdated(ctx context.Context, pullErr error) {
	if errors.Is(pullErr, ErrNewerEpoch) {
		_ = s.flush(ctx, s.options.Epoch) // pullErr is the result
	}
}

// followEpoch adopts the stream's epoch if err refuses b for a lower one and the options
// allow it. It reports whether it did.
func (s *Stream) followEpoch(b protocol.Batch, err error) bool {
	refusal, refused := errors.AsType[*refusalError](err)
	if !s.options.SkipForeign || !refused || !errors.Is(err, ErrNewerEpoch) || refusal.epoch <= b.Epoch {
		return false
	}

	s.writeEpoch.Store(max(refusal.epoch, s.options.Epoch))
	return true
}

// raiseEpoch replaces a queued batch that the relay has refused for its epoch, if the options
// allow it. The relay looks for a repeated batch before it compares epochs, so only this refusal
// proves that the items are not stored. Sealing them again any earlier could store them twice.
func (s *Stream) raiseEpoch(b state.Batch, refusal *refusalError) error {
	follows := s.followEpoch(b.Batch, refusal)
	updated := b.Epoch < s.options.Epoch
	switch {
	case !follows && (!updated || refusal.epoch > s.options.Epoch):
		return refusal
	case updated && s.options.Upgrade != nil:
		return s.reseal(b, s.upgrade)
	case follows:
		return s.reseal(b, func(e Entry) ([]byte, error) { return e.Data, nil })
	default:
		return fmt.Errorf("cannot send the items queued in epoch %d; set Options.Upgrade to convert them: %w", b.Epoch, refusal)
	}
}

// upgrade returns a queued item in the app's current format.
func (s *Stream) upgrade(e Entry) ([]byte, error) {
	item, err := s.options.Upgrade(e.Epoch, e.Data)
	if err != nil {
		return nil, fmt.Errorf("cannot upgrade an item of epoch %d, so it stays queued: %w", e.Epoch, err)
	}
	if len(item) > MaxItem {
		return nil, fmt.Errorf("cannot upgrade an item of epoch %d, so it stays queued: the result has %d bytes; the limit is %d", e.Epoch, len(item), MaxItem)
	}
	return bytes.Clone(item), nil // the app may reuse its buffer
}

// reseal replaces a queued batch with its converted items in the current epoch. After an error,
// the queue is unchanged.
func (s *Stream) reseal(b state.Batch, convert func(Entry) ([]byte, error)) error {
	k, _ := s.snapshot()
	var items [][]byte
	for e, err := range openBatch(k.key, b.Batch) {
		if err != nil {
			return err
		}
		item, err := convert(e)
		if err != nil {
			return err
		}
		items = append(items, item)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.Replace(b, s.batches(items))
}
