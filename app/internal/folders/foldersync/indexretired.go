package foldersync

import (
	"zombiezen.com/go/sqlite"

	"hearth/relay/client"
)

// retiredBlobs visits the announcements of the retired blobs.
func (x *index) retiredBlobs(visit func(announcement)) error {
	return x.query("SELECT announcement FROM blobs WHERE retired ORDER BY number", func(s *sqlite.Stmt) error {
		var a announcement
		err := readColumn(s, 0, &a)
		visit(a)
		return err
	})
}

// retiredPlaces returns the pieces of the retired blobs that are still stored. Any writer can retire a
// blob, but only the owner deletes it.
func (x *index) retiredPlaces(stored func(client.BlobID) bool) (map[hash][]place, error) {
	places := make(map[hash][]place)
	err := x.retiredBlobs(func(a announcement) {
		if !stored(a.ID) {
			return
		}

		var offset int64
		for _, p := range a.Pieces {
			places[p.Hash] = append(places[p.Hash], place{blob: a.ID, offset: offset, length: int64(p.Length)})
			offset += int64(p.Length)
		}
	})
	return places, err
}

func (x *index) anyRetired(blobs map[client.BlobID]client.Blob) (bool, error) {
	for id := range blobs {
		_, retired, err := x.blob(id)
		if retired || err != nil {
			return retired, err
		}
	}
	return false, nil
}
