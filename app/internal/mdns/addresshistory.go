package mdns

import (
	"maps"
	"slices"
	"time"

	"hearth/relay/admin"
)

// maxOldAddrs limits the history, which would otherwise keep growing on a laptop. The
// oldest addresses are dropped.
const maxOldAddrs = 16

// addressHistory tracks previously announced addresses, which devices may still be using.
type addressHistory struct {
	current  []string
	lastUsed map[string]time.Time
}

// record updates the history. It ignores an empty announcement, such as during a network
// outage.
func (h *addressHistory) record(announced []admin.Announcement, now time.Time) {
	var addrs []string
	for _, a := range announced {
		addrs = append(addrs, a.Addresses...)
	}
	if len(addrs) == 0 {
		return
	}
	if h.lastUsed == nil {
		h.lastUsed = make(map[string]time.Time)
	}
	for _, addr := range h.current {
		h.lastUsed[addr] = now
	}
	for _, addr := range addrs {
		delete(h.lastUsed, addr)
	}
	for _, addr := range h.addresses()[min(len(h.lastUsed), maxOldAddrs):] {
		delete(h.lastUsed, addr)
	}
	h.current = addrs
}

// addresses returns the previous addresses, most recent first.
func (h *addressHistory) addresses() []string {
	return slices.SortedFunc(maps.Keys(h.lastUsed), func(a, b string) int { return h.lastUsed[b].Compare(h.lastUsed[a]) })
}
