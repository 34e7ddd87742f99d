package streams

import (
	"cmp"
	"slices"
	"strings"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

// Indexes of streamColumns.
const (
	byName = iota
	byHead
	byEpoch
	bySize
	byWrite
	byHour
)

// sortKeys holds the key of each column except the name, by which the input is already
// sorted.
var sortKeys = map[int]func(*admin.Stream) uint64{
	byHead:  func(s *admin.Stream) uint64 { return s.Head },
	byEpoch: func(s *admin.Stream) uint64 { return uint64(s.Epoch) },
	bySize:  func(s *admin.Stream) uint64 { return s.Bytes + s.BlobBytes },
	byWrite: func(s *admin.Stream) uint64 { return uint64(s.WrittenAt.UnixMilli()) },
	byHour:  func(s *admin.Stream) uint64 { return uint64(batchCount(&s.Hour)) },
}

// columnsSortedBy returns streamColumns so that the sort column, or else the head, is never hidden.
func columnsSortedBy(column int) widgets.Columns {
	columns := streamColumns
	columns.List = slices.Clone(columns.List)
	columns.List[max(column, byHead)].HidePriority = 0
	return columns
}

func batchCount(h *admin.Hour) int {
	n := 0
	for _, m := range h {
		n += int(m)
	}
	return n
}

// filterAndSort returns the streams whose name contains query, in order o. The input
// must be sorted by name, which breaks ties.
func filterAndSort(all []admin.Stream, query string, o widgets.SortOrder) []*admin.Stream {
	query = strings.ToLower(strings.TrimSpace(query))
	shown := make([]*admin.Stream, 0, len(all))
	for i := range all {
		if query == "" || nameContains(all[i].StreamRef, query) {
			shown = append(shown, &all[i])
		}
	}
	if key, ok := sortKeys[o.Column]; ok {
		sortBy(shown, key, o.Descending)
		return shown
	}
	if o.Descending {
		slices.Reverse(shown)
	}
	// The system stream comes last in both directions.
	slices.SortStableFunc(shown, func(a, b *admin.Stream) int { return cmp.Compare(format.SortGroup(a), format.SortGroup(b)) })
	return shown
}

// nameContains reports whether the displayed name, or the name that apps use, contains query.
func nameContains(ref admin.StreamRef, query string) bool {
	return strings.Contains(strings.ToLower(format.FullName(ref)), query) || strings.Contains(ref.Name, query)
}

// sortBy sorts list stably, computing each key once.
func sortBy(list []*admin.Stream, key func(*admin.Stream) uint64, descending bool) {
	type ranked struct {
		stream *admin.Stream
		key    uint64
	}
	all := make([]ranked, len(list))
	for i, s := range list {
		all[i] = ranked{s, key(s)}
	}
	slices.SortStableFunc(all, func(a, b ranked) int {
		if descending {
			a, b = b, a
		}
		return cmp.Compare(a.key, b.key)
	})
	for i := range all {
		list[i] = all[i].stream
	}
}
