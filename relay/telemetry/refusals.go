package telemetry

import (
	"slices"
	"sync"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/protocol"
)

const (
	// maxRefusals limits the list of recent refusals to about 400 kB.
	maxRefusals = 256

	// maxMessage limits a message, which may quote client input, in bytes.
	maxMessage = 1 << 10
)

// rowLimits keeps one script, one client or all strangers together from filling the list. Each
// limit counts the rows that are related to a new row, and the narrowest limit comes first.
var rowLimits = []struct {
	rows    int
	related func(a, b *row) bool
}{
	{16, isSameMistake},
	{48, func(a, b *row) bool { return a.sender == b.sender }},
	{96, func(a, b *row) bool { return a.sender.isKeyless() && b.sender.isKeyless() }},
	{maxRefusals, func(_, _ *row) bool { return true }},
}

// isSameMistake reports whether a and b differ in little but their reasons. The path of a client that was not
// admitted does not count, because a scanner or an image on a web page can ask for any path.
func isSameMistake(a, b *row) bool {
	samePath := a.Path == b.Path || a.Space == ""
	return a.sender == b.sender && a.Code == b.Code && samePath
}

// A sender is known by its key or its hook, or else by its address.
type sender struct{ key, hook, address string }

func (s sender) isKeyless() bool { return s.key == "" && s.hook == "" }

// A row is a refusal with its repeats.
type row struct {
	admin.Refusal
	sender  sender
	id      rowID
	routine bool
}

// rowID is equal for the refusals that share a row.
type rowID struct {
	request     admin.Refusal
	explanation refusal.Explanation
}

func newRow(r admin.Refusal) *row {
	r.Message = escape.Abbreviate(r.Message, maxMessage)
	s := sender{key: r.Key, hook: r.Hook}
	if s.isKeyless() {
		s.address = r.Client
	}

	// These numbers change while an app retries, and never decide whether a refusal is routine.
	stable := r
	stable.HasCursor = r.HasCursor || r.Position > 0 // an earlier release has saved only the position
	stable.Position, stable.Head, stable.Used = 0, 0, 0
	explanation := refusal.Explain(stable)
	return &row{Refusal: r, sender: s, id: idOf(stable, explanation), routine: explanation.Routine}
}

// idOf identifies a refusal by its client, its request and its explanation.
func idOf(r admin.Refusal, explanation refusal.Explanation) rowID {
	// Any website can cause these two codes, with any request.
	switch r.Code {
	case protocol.OriginRefused:
		return rowID{request: admin.Refusal{Code: r.Code, Hook: r.Hook}}
	case protocol.HostRefused:
		return rowID{request: admin.Refusal{Code: r.Code, Hook: r.Hook, Client: r.Client}}
	default:
	}

	r.Message = ""
	r.First, r.Last, r.Times = time.Time{}, time.Time{}, 0
	return rowID{r, explanation}
}

// kind groups the refusals that indicate one problem of the relay.
type kind struct{ code, space string }

func kindOf(r admin.Refusal) kind {
	if r.Code == protocol.QuotaExceeded {
		return kind{string(r.Code), r.Space}
	}
	return kind{code: string(r.Code)}
}

// refusalLog holds recent refusals. Repeats share a row, so that one retrying client
// does not evict the others.
type refusalLog struct {
	mu     sync.Mutex
	rows   []*row // newest first
	latest map[kind]admin.Refusal
	total  uint64
}

// load restores a saved list, which is newest first.
func (l *refusalLog) load(saved []admin.Refusal) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.latest = make(map[kind]admin.Refusal)
	for _, r := range slices.Backward(saved) {
		l.insert(newRow(r))
	}
}

// add records a refusal whose First, Last and Times describe a single occurrence.
func (l *refusalLog) add(r admin.Refusal) {
	added := newRow(r)

	l.mu.Lock()
	defer l.mu.Unlock()
	l.total++
	l.insert(added)
}

// insert makes added the newest row. The caller holds l.mu.
func (l *refusalLog) insert(added *row) {
	if i := slices.IndexFunc(l.rows, func(r *row) bool { return r.id == added.id }); i >= 0 {
		added.First = l.rows[i].First
		added.Times += l.rows[i].Times
		l.rows = slices.Delete(l.rows, i, i+1)
	}
	l.rows = slices.Insert(l.rows, 0, added)
	l.latest[kindOf(added.Refusal)] = added.Refusal

	for _, limit := range rowLimits {
		l.trim(limit.rows, func(r *row) bool { return limit.related(added, r) })
	}
}

// trim drops a row of a group that exceeds limit: its oldest routine row, or else its oldest row.
func (l *refusalLog) trim(limit int, inGroup func(*row) bool) {
	count := 0
	drop := 0
	for i, r := range l.rows {
		if !inGroup(r) {
			continue
		}
		count++
		if count == 1 || r.routine || !l.rows[drop].routine {
			drop = i
		}
	}

	if count > limit {
		l.rows = slices.Delete(l.rows, drop, drop+1)
	}
}

// isKeylessPage reports whether a web page was refused that showed neither a known key nor a
// hook's token.
func isKeylessPage(v access.Client, r admin.Refusal) bool {
	page := v.Foreign || r.Code == protocol.OriginRefused
	return page && v.Key == "" && r.Hook == ""
}

// recent returns the refusals, newest first.
func (l *refusalLog) recent() (list []admin.Refusal) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.rows {
		list = append(list, r.Refusal)
	}
	return list
}

// last returns the latest refusal of a kind.
func (l *refusalLog) last(k kind) admin.Refusal {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.latest[k]
}

// count returns the number of refusals since startup.
func (l *refusalLog) count() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.total
}
