package fetches

import (
	"cmp"
	"slices"
	"strings"

	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Limits of the lasting refusals. The limit for each key keeps a client that invents names from
// evicting the refusals of the others. A full table adds less than 1 MB to the file.
const (
	maxRefusals       = 1024
	maxRefusalsPerKey = 256
)

// A Refused is the lasting refusal of one access key in one stream. The stream need not exist.
type Refused struct {
	Space   string        `json:"space"`
	Name    string        `json:"name"`
	Key     string        `json:"key,omitempty"` // ID; empty for clients without a key
	Refusal admin.Refusal `json:"refusal"`

	used uint64 // orders the refusals by their last occurrence
}

// Ref returns the stream.
func (r Refused) Ref() store.Ref { return store.Ref{Space: r.Space, Name: r.Name} }

// refusalID separates a key's reads from its appends, because each can work while the other fails.
type refusalID struct {
	ref   store.Ref
	key   string
	write bool
}

// lasts reports whether r will repeat until a person acts. The events protocol has no such
// refusal: it restarts a reader whose cursor does not fit. A blob's refusal follows one of its stream.
func lasts(r admin.Refusal) bool {
	switch r.Code {
	case protocol.CursorAhead, protocol.CursorDiverged, protocol.StreamReplaced, protocol.StreamNotFound, protocol.EpochBehind:
		return !strings.HasPrefix(r.Path, "/blobs/") && !refusal.Explain(r).Routine
	default:
		return false
	}
}

// NoteRefusal records a single refusal of a request for a stream, if the refusal lasts. It does no I/O.
func (t *Table) NoteRefusal(stream string, r admin.Refusal) {
	if !lasts(r) {
		return
	}

	r.Stream = strings.Clone(stream) // the name can share memory with a long request

	t.mu.Lock()
	defer t.mu.Unlock()
	t.addRefusal(r)
}

// addRefusal records r, and merges it with its earlier occurrences. The caller holds t.mu.
func (t *Table) addRefusal(r admin.Refusal) {
	added := Refused{Space: r.Space, Name: r.Stream, Key: r.Key, Refusal: r}
	if old, ok := t.refusals[added.id()]; ok && old.Refusal.Code == r.Code {
		added.Refusal.First = old.Refusal.First
		added.Refusal.Times += old.Refusal.Times
	} else {
		t.counts.advances++
	}
	t.putRefusal(added)
}

func (r Refused) id() refusalID {
	return refusalID{ref: r.Ref(), key: r.Key, write: r.Refusal.Action == admin.ActionWrite}
}

// putRefusal makes r the newest refusal. The caller holds t.mu.
func (t *Table) putRefusal(r Refused) {
	_, known := t.refusals[r.id()]
	t.counts.fetchesAndRefusals++
	r.used = t.counts.fetchesAndRefusals
	t.refusals[r.id()] = r
	t.hasRefusals.Store(true)

	if !known {
		t.trimRefusals(maxRefusalsPerKey, func(other Refused) bool { return other.Key == r.Key })
		t.trimRefusals(maxRefusals, func(Refused) bool { return true })
	}
}

// trimRefusals evicts the oldest refusal of a group that exceeds limit.
func (t *Table) trimRefusals(limit int, inGroup func(Refused) bool) {
	var oldest Refused
	count := 0
	for _, r := range t.refusals {
		if !inGroup(r) {
			continue
		}
		count++
		if count == 1 || r.used < oldest.used {
			oldest = r
		}
	}

	if count > limit {
		delete(t.refusals, oldest.id())
	}
}

// NoteAppend ends the refusal of a key's appends to a stream. The key writes in the stream's epoch,
// so it is no longer stuck either.
func (t *Table) NoteAppend(key string, ref store.Ref) {
	if t.hasRefusals.Load() {
		t.endRefusals(key, ref, func(r Refused) bool { return r.id().write || isOutdated(r) })
	}
}

// Dismiss ends the refusals of a key in a stream.
func (t *Table) Dismiss(key string, ref store.Ref) {
	t.endRefusals(key, ref, func(Refused) bool { return true })
}

// isOutdated reports whether r is about an app that needs an update.
func isOutdated(r Refused) bool { return r.Refusal.Code == protocol.EpochBehind }

// endsByRead reports whether a read ends r. An outdated app can still read, whereas an app
// that had appended to a lost stream has started again.
func endsByRead(r Refused) bool { return !isOutdated(r) }

// endRefusals removes those refusals of a key in a stream for which ends is true.
func (t *Table) endRefusals(key string, ref store.Ref, ends func(Refused) bool) {
	ended := false

	t.mu.Lock()
	for _, write := range [...]bool{false, true} {
		id := refusalID{ref: ref, key: key, write: write}
		if r, ok := t.refusals[id]; ok && ends(r) {
			delete(t.refusals, id)
			t.counts.advances++
			t.hasRefusals.Store(len(t.refusals) > 0)
			ended = true
		}
	}
	t.mu.Unlock()

	if ended {
		t.changed()
	}
}

// Refusals returns the lasting refusals in a stream, or all for the zero Ref, oldest first.
func (t *Table) Refusals(only store.Ref) []Refused {
	t.mu.Lock()
	defer t.mu.Unlock()

	var list []Refused
	for _, r := range t.refusals {
		if only == (store.Ref{}) || only == r.Ref() {
			list = append(list, r)
		}
	}
	slices.SortFunc(list, func(a, b Refused) int { return cmp.Compare(a.used, b.used) })
	return list
}
