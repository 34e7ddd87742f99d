package backup

import (
	"context"
	"path/filepath"
	"reflect"

	"hearth/internal/appstate"
)

// listingCacheName is the file in the data folder that holds a listingCache.
const listingCacheName = "backup-listing.json"

// listingCache is the last listing of the plan's folder. After a restart, it says when the next
// backup to an absent disk is due. Nothing is deleted or called protected because of it.
type listingCache struct {
	Folder string `json:"folder"`
	Owner  string `json:"folder_id"` // a copied or restored data folder has another ID
	Marker marker `json:"marker"`
	Loss   Loss   `json:"loss,omitempty"`
	Absent bool   `json:"absent,omitzero"`
}

// cachesListing reports whether the destination of p has a listingCache.
func (m Maker) cachesListing(p Plan) bool { return m.Dir != "" && !p.remote() && !p.Own }

// ownerID returns the data folder's ID, or "" if it has none.
func (m Maker) ownerID() (id string) {
	if m.FolderID != nil {
		id, _ = m.FolderID() // a backup reports the error
	}
	return id
}

// loadListing makes the cache the last known list, unless the folder has been listed.
func (mgr *Manager) loadListing(ctx context.Context, p Plan) {
	if !mgr.maker.cachesListing(p) {
		return
	}

	cache := appstate.ReadOptional[listingCache](mgr.maker.Dir, listingCacheName, mgr.log)
	if cache.Folder != p.Folder || cache.Owner != mgr.maker.ownerID() {
		return
	}
	related, err := mgr.maker.classify(ctx, &cache.Marker) // the database may have been replaced
	if err != nil || !related {
		return
	}

	mgr.mu.Lock()
	defer mgr.mu.Unlock()
	if mgr.listing.Listed || !mgr.plan.sameDestination(p) {
		return
	}

	mgr.cache = cache
	mgr.kept, mgr.others = cache.Marker.split()
	mgr.listing = listingOf(cache.Marker)
	mgr.listing.Absent = cache.Absent
	if cache.Loss != "" {
		mgr.compared = comparison{backup: mgr.listing.newest.Name, loss: cache.Loss}
	}
	mgr.loadDamage()
	mgr.loadRequest()
}

// saveListing updates the cache if the listing has changed. mgr.mu must be held.
func (mgr *Manager) saveListing() {
	if !mgr.maker.cachesListing(mgr.plan) {
		return
	}

	var cache listingCache
	if m := mgr.listing.marker; m != nil {
		cache = listingCache{Folder: mgr.plan.Folder, Owner: mgr.maker.ownerID(), Marker: *m, Loss: mgr.compared.loss, Absent: mgr.listing.Absent}
	}
	if reflect.DeepEqual(cache, mgr.cache) {
		return
	}

	var err error
	if cache.Folder == "" {
		err = appstate.Remove(filepath.Join(mgr.maker.Dir, listingCacheName))
	} else {
		err = appstate.WriteJSON(mgr.maker.Dir, listingCacheName, cache)
	}
	if err != nil {
		mgr.log.Warn("cannot save the list of backups", "error", err)
		return
	}
	mgr.cache = cache
}
