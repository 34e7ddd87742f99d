package foldersync

import "zombiezen.com/go/sqlite"

// retiredBlobs visits the announcements of the retired blobs.
func (x *index) retiredBlobs(visit func(announcement)) error {
	return x.query("SELECT announcement FROM blobs WHERE retired", func(s *sqlite.Stmt) error {
		var a announcement
		err := readColumn(s, 0, &a)
		visit(a)
		return err
	})
}
