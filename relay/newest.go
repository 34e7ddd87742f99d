package relay

import "hearth/relay/store"

// minPage is the smallest number of items that mergeNewest reads ahead per stream.
const minPage = 10

// mergeNewest merges items of several streams, newest first, and reports whether more
// exist. Item numbers increase across all streams. read returns a stream's items numbered
// below before (all if 0), newest first; an empty result marks the end.
func mergeNewest[T any](
	streams []store.Ref, before uint64, limit int, number func(T) uint64, read func(ref store.Ref, before uint64, limit int) ([]T, error),
) (list []T, more bool, err error) {
	type line struct {
		ref    store.Ref
		things []T
		before uint64
	}
	lines := make([]*line, len(streams))
	for i, ref := range streams {
		lines[i] = &line{ref: ref, before: before}
	}
	limit = max(limit, 0)
	step := minPage + 2*limit/max(1, len(streams)) // avoids reading much more than is returned
	list = []T{}
	for {
		var next *line
		ended := 0
		for i, l := range lines {
			if len(l.things) == 0 {
				if l.things, err = read(l.ref, l.before, min(step, limit+1)); err != nil {
					return nil, false, err
				}
			}
			if len(l.things) == 0 {
				ended++
				continue
			}
			lines[i-ended] = l
			if next == nil || number(l.things[0]) > number(next.things[0]) {
				next = l
			}
		}
		lines = lines[:len(lines)-ended]
		if next == nil || len(list) >= limit {
			return list, next != nil, nil
		}
		next.before = number(next.things[0])
		list, next.things = append(list, next.things[0]), next.things[1:]
	}
}
