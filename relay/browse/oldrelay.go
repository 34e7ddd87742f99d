package browse

import (
	"context"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"hearth/internal/data/seal"
	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// oldPageSize is the number of positions in one scan of an old relay, whose lists end there.
const oldPageSize = 1000

// oldRelay implements [admin.Scanner] with the operations that relays before 0.6 have.
type oldRelay struct{ admin.Relay }

func (o oldRelay) Scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	s, err := o.Stream(ctx, q.Stream)
	if err != nil {
		return admin.ScanResult{}, err
	}
	c, err := NewCollector(s, q)
	if err != nil {
		return admin.ScanResult{}, err
	}
	first, last := q.Range(s.Head)
	if first > last {
		return c.Result(), nil
	}

	count := min(last-first+1, oldPageSize)
	end := last - count + 1
	if !q.Backward {
		last = first + count - 1
		end = last
	}
	entries, err := o.candidates(ctx, s, q, last, int(count))
	if err != nil {
		return admin.ScanResult{}, err
	}
	if !q.Backward {
		slices.Reverse(entries)
	}

	for _, e := range entries {
		record, err := o.fetch(ctx, s.StreamRef, e)
		if err != nil {
			return admin.ScanResult{}, err
		}

		_, more := c.Add(record)
		if !more {
			return c.Result(), nil
		}
	}

	result := c.Result()
	result.Last = end
	return result, nil
}

// candidates lists the entries that may match among count positions up to last, newest first.
func (o oldRelay) candidates(ctx context.Context, s admin.Stream, q admin.ScanQuery, last uint64, count int) ([]admin.Entry, error) {
	excluded := func(e admin.Entry) bool { return q.KeyEntries && e.Size != len(seal.KeyEntry{}) }

	text := q.Text + " " + strings.Join(parseSearch(q.Search).required(), " ")
	filtered := q.Text+q.Search != "" || q.Actor != "" || len(q.Types) > 0
	if filtered && s.Kind == admin.KindEvents {
		list, err := o.Events(ctx, s.StreamRef, admin.EventQuery{
			Before: last + 1, Limit: count, Scan: count, Types: q.Types, Actor: q.Actor, Text: longestPart(text),
		})
		complete := list.Down+uint64(count) <= last+1 // large events end a list early
		if err != nil || complete && len(list.Events) == 0 {
			return nil, err
		}

		excluded = func(e admin.Entry) bool {
			listed := slices.ContainsFunc(list.Events, func(event admin.Event) bool { return event.Position == e.Position })
			return !listed && e.Position >= list.Down
		}
	}

	entries, err := o.Entries(ctx, s.StreamRef, last+1, count)
	return slices.DeleteFunc(entries, excluded), err
}

// longestPart returns the longest substring that every matching event has.
func longestPart(text string) string {
	longest := ""
	for _, word := range splitWords(text) {
		word, _, _ = strings.Cut(word, `\`) // may be an escape, or stand for itself
		for part := range strings.FieldsFuncSeq(word, mayDifferInSource) {
			if len(part) > len(longest) {
				longest = part
			}
		}
	}
	return longest
}

func (o oldRelay) fetch(ctx context.Context, ref admin.StreamRef, e admin.Entry) (*store.Record, error) {
	data, err := o.EntryData(ctx, ref, e.Position)
	if err != nil {
		return nil, err
	}
	link, err := hex.DecodeString(e.Link)
	if err != nil {
		return nil, err
	}

	entry := protocol.Entry{Seq: e.Position, Epoch: e.Epoch, Data: data, EndsBatch: e.EndsBatch}
	copy(entry.Link[:], link)
	return &store.Record{Entry: entry, WrittenAt: e.WrittenAt, Writer: e.Writer}, nil
}

func (o oldRelay) PositionAt(ctx context.Context, q admin.TimeQuery) (uint64, error) {
	s, err := o.Stream(ctx, q.StreamRef)
	if err != nil {
		return 0, err
	}

	return Bisect(s.Head, q.Time, func(position uint64) (time.Time, error) {
		if s.Kind == admin.KindEvents {
			list, err := o.Events(ctx, s.StreamRef, admin.EventQuery{Before: position + 1, Limit: 1})
			if err != nil || len(list.Events) == 0 {
				return time.Time{}, err
			}
			return list.Events[0].At, nil
		}

		entries, err := o.Entries(ctx, s.StreamRef, position+1, 1)
		if err != nil || len(entries) == 0 {
			return time.Time{}, err
		}
		return entries[0].WrittenAt, nil
	})
}
