package backup

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"path/filepath"
	"reflect"

	"hearth/internal/bucket"
	"hearth/internal/data/appstate"
)

// listingCacheName returns the file in the data folder that holds the listingCache of a destination.
func listingCacheName(place string) string {
	if bucket.IsURL(place) {
		return "offsite-listing.json"
	}
	return "backup-listing.json"
}

// listingCache is the last listing of the plan's destination. After a restart, it says when the next
// backup to an absent disk is due. If the marker is damaged, it proves which files are this relay's.
type listingCache struct {
	Folder string          `json:"folder"`
	Owner  string          `json:"folder_id"` // a copied or restored data folder has another ID
	Marker json.RawMessage `json:"marker"`
	Loss   Loss            `json:"loss,omitempty"`
	Absent bool            `json:"absent,omitzero"`
}

// readListing returns the cache of a destination, or a zero value.
func (m Maker) readListing(place string, log *slog.Logger) listingCache {
	if m.Dir == "" {
		return listingCache{}
	}

	cache := appstate.ReadOptional[listingCache](m.Dir, listingCacheName(place), log)
	if cache.Folder != place || cache.Owner != m.ownerID() {
		return listingCache{}
	}
	return cache
}

// cachedMarker returns the substitute for a destination's damaged marker. Without an intact cache, it has no entries.
func (m Maker) cachedMarker(place string) marker {
	cached := decodeMarker(m.readListing(place, nil).Marker)
	cached.Relay = cmp.Or(cached.Relay, m.Relay)
	cached.damaged = true
	return cached
}

// ownerID returns the data folder's ID, or "" if it has none.
func (m Maker) ownerID() (id string) {
	if m.FolderID != nil {
		id, _ = m.FolderID() // a backup reports the error
	}
	return id
}

// loadListing makes the cache the last known list, unless the folder has been listed.
func (mgr *Manager) loadListing(ctx context.Context, p Plan) {
	cache := mgr.maker.readListing(p.Folder, mgr.log)
	m := decodeMarker(cache.Marker)
	if m.damaged {
		return
	}

	cache.Marker, _ = m.encode("") // as saveListing compares it; it was just decoded

	related, err := mgr.maker.classify(ctx, &m) // the database may have been replaced
	if err != nil || !related {
		return
	}

	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	if mgr.listing.Listed || !mgr.plan.sameDestination(p) {
		return
	}

	mgr.cache = cache
	if !p.removable() {
		return
	}

	mgr.kept, mgr.others = m.split()
	mgr.listing = listingOf(m)
	mgr.listing.Absent = cache.Absent
	if cache.Loss != "" {
		mgr.newestComparison = comparison{backup: mgr.listing.newest.Name, loss: cache.Loss}
	}
	mgr.loadDamage()
	mgr.loadRequest()
}

// saveListing updates the cache if the listing has changed. mgr.mu must be held.
func (mgr *Manager) saveListing() {
	m := mgr.listing.marker
	empty := m == nil || len(m.Backups) == 0
	if mgr.maker.Dir == "" || empty && !mgr.plan.removable() {
		return
	}

	var cache listingCache
	if m != nil {
		cache = listingCache{
			Folder: mgr.plan.Folder,
			Owner:  mgr.maker.ownerID(),
			Loss:   cmp.Or(mgr.listing.loss, mgr.newestComparison.loss),
			Absent: mgr.listing.Absent,
		}
		cache.Marker, _ = m.encode("") // it was decoded from JSON
	}
	if reflect.DeepEqual(cache, mgr.cache) {
		return
	}

	name := listingCacheName(mgr.plan.Folder)
	var err error
	if cache.Folder == "" {
		err = appstate.Remove(filepath.Join(mgr.maker.Dir, name))
	} else {
		err = appstate.WriteJSON(mgr.maker.Dir, name, cache)
	}
	if err != nil {
		mgr.log.Warn("cannot save the list of backups", "error", err)
		return
	}
	mgr.cache = cache
}
