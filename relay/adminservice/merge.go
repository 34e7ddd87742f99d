package adminservice

import (
	"hearth/relay/store"
)

// minPage is the smallest number of items that mergeNewest reads ahead per stream.
const minPage = 10

// mergeNewest merges items of several streams, newest first, and reports whether more
// exist. Item numbers increase across all streams. read returns a stream's items numbered
// below before (all if 0), newest first; an empty result marks the end.
func mergeNewest[T any](
	streams []store.Ref, before uint64, limit int, number func(T) uint64, read func(ref store.Ref, before uint64, limit int) ([]T, error),
) (list []T, more bool, err error) {
	type source struct {
		ref    store.Ref
		items  []T
		before uint64
	}
	sources := make([]*source, len(streams))
	for i, ref := range streams {
		sources[i] = &source{ref: ref, before: before}
	}
	limit = max(limit, 0)
	step := minPage + 2*limit/max(1, len(streams)) // avoids reading much more than is returned
	list = []T{}
	for {
		var next *source
		ended := 0
		for i, s := range sources {
			if len(s.items) == 0 {
				if s.items, err = read(s.ref, s.before, min(step, limit+1)); err != nil {
					return nil, false, err
				}
			}
			if len(s.items) == 0 {
				ended++
				continue
			}
			sources[i-ended] = s
			if next == nil || number(s.items[0]) > number(next.items[0]) {
				next = s
			}
		}
		sources = sources[:len(sources)-ended]
		if next == nil || len(list) >= limit {
			return list, next != nil, nil
		}
		next.before = number(next.items[0])
		list, next.items = append(list, next.items[0]), next.items[1:]
	}
}
