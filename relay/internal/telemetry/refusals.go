package telemetry

import (
	"slices"
	"sync"

	"hearth/relay/access"
	"hearth/relay/console"
	"hearth/relay/protocol"
)

// maxRefusals limits the list of recent refusals to about 100 kB.
const maxRefusals = 256

// refusalLog holds recent refusals. Repeats share an item, so that one retrying client
// does not evict the others.
type refusalLog struct {
	mu    sync.Mutex
	list  []console.Refusal // newest first
	total uint64
}

// add records a refusal whose First, Last and Times describe a single occurrence.
func (r *refusalLog) add(refusal console.Refusal) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.total++
	if at := slices.IndexFunc(r.list, func(known console.Refusal) bool { return isRepeat(known, refusal) }); at >= 0 {
		refusal.First = r.list[at].First
		refusal.Times += r.list[at].Times
		r.list = slices.Delete(r.list, at, at+1)
	}
	r.list = slices.Insert(r.list, 0, refusal)
	if len(r.list) > maxRefusals {
		r.list = r.list[:maxRefusals]
	}
}

// isRepeat reports whether a and b have the same client, request, code and cause, so that a
// routine refusal does not hide another.
func isRepeat(a, b console.Refusal) bool {
	// Any website can cause these, with any stream and action.
	if a.Code == b.Code && a.Hook == b.Hook {
		if a.Code == string(protocol.OriginRefused) || a.Code == string(protocol.HostRefused) && a.Client == b.Client {
			return true
		}
	}

	return a.Code == b.Code && a.Action == b.Action && a.Space == b.Space && a.Stream == b.Stream && a.Client == b.Client && a.Key == b.Key &&
		a.Hook == b.Hook && console.Explain(a).Title == console.Explain(b).Title
}

// isKeylessPage reports whether a web page was refused that showed neither a known key nor a
// hook's token.
func isKeylessPage(v access.Client, r console.Refusal) bool {
	page := v.Foreign || r.Code == string(protocol.OriginRefused)
	return page && v.Key == "" && r.Hook == ""
}

// recent returns the refusals, newest first.
func (r *refusalLog) recent() []console.Refusal {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.list)
}

// count returns the number of refusals since startup.
func (r *refusalLog) count() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.total
}
