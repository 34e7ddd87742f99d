package adminservice

import (
	"context"
	"slices"
	"time"

	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/relay/store"
)

// Scan implements [admin.Scanner].
func (sv StoreView) Scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	s, err := sv.store.Stream(ctx, store.Ref(q.Stream))
	if err != nil {
		return admin.ScanResult{}, mapNotFound(err)
	}
	collector, err := browse.NewCollector(toStream(s), q)
	if err != nil {
		return admin.ScanResult{}, err
	}

	from, to := q.Range(s.Head)
	if from > to {
		return collector.Result(), nil
	}
	if q.Backward {
		from, to = to, from
	} else if i, _ := slices.BinarySearch(q.Only, from); i < len(q.Only) && q.Only[len(q.Only)-1] == to {
		return sv.scanOnly(ctx, s.Ref, q.Only[i:], collector)
	}

	err = sv.digests.blocks(s).Scan(collector, from, to, func(from, to uint64) error {
		return sv.store.Search(ctx, s.Ref, from, to, collector.Skip, collector.Add)
	})
	if err != nil {
		return admin.ScanResult{}, mapNotFound(err)
	}
	return collector.Result(), nil
}

// scanOnly reads some positions without the entries between them.
func (sv StoreView) scanOnly(ctx context.Context, ref store.Ref, positions []uint64, collector *browse.Collector) (admin.ScanResult, error) {
	const readAtOnce = 32 // limits the entries that are read after the result is full

	more := true
	for batch := range slices.Chunk(positions, readAtOnce) {
		err := sv.store.ScanAt(ctx, ref, batch, func(r *store.Record) {
			if more {
				_, more = collector.Add(r)
			}
		})
		if err != nil || !more {
			return collector.Result(), mapNotFound(err)
		}
	}
	return collector.Result(), nil
}

// Reduce implements [admin.Reducer].
func (sv StoreView) Reduce(ctx context.Context, q admin.ReduceQuery) (admin.Reduction, error) {
	s, err := sv.store.Stream(ctx, store.Ref(q.Scan.Stream))
	if err != nil {
		return admin.Reduction{}, mapNotFound(err)
	}
	reducer, err := browse.NewReducer(toStream(s), q)
	if err != nil {
		return admin.Reduction{}, err
	}

	from, to := q.Scan.Range(s.Head)
	if from > to {
		return reducer.Result(), nil
	}

	err = sv.digests.blocks(s).Scan(reducer, from, to, func(from, to uint64) error {
		return sv.store.Scan(ctx, s.Ref, from, to, reducer.Skip, reducer.Add)
	})
	if err != nil {
		return admin.Reduction{}, mapNotFound(err)
	}

	shown := reducer.Finish()
	if err := sv.store.ScanAt(ctx, s.Ref, shown, reducer.Fill); err != nil {
		return admin.Reduction{}, mapNotFound(err)
	}
	return reducer.Result(), nil
}

// PositionAt implements [admin.Scanner].
func (sv StoreView) PositionAt(ctx context.Context, q admin.TimeQuery) (uint64, error) {
	s, err := sv.store.Stream(ctx, store.Ref(q.StreamRef))
	if err != nil {
		return 0, mapNotFound(err)
	}

	return browse.Bisect(s.Head, q.Time, func(position uint64) (at time.Time, err error) {
		err = sv.store.Scan(ctx, s.Ref, position, position, nil, func(r *store.Record) bool {
			at = r.WrittenAt
			if e, err := store.ReadEnvelope(r.Data); err == nil && s.Kind == store.Events {
				at = e.TS
			}
			return false
		})
		return at, mapNotFound(err)
	})
}
