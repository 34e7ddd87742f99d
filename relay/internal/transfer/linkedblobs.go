package transfer

import (
	"context"
	"errors"
	"path/filepath"

	"hearth/relay/internal/blobstore"
	"hearth/relay/internal/datadir"
)

// blobDirectory returns the folder blobs of the data in dir. It refuses deletions if it links
// to the store of another data folder.
func blobDirectory(dir string) *blobstore.Directory {
	folderID := func() (string, error) { return datadir.FolderID(dir) }
	return blobstore.NewLiveDirectory(filepath.Join(dir, datadir.BlobsDir), folderID)
}

// ForeignLink returns the path of the folder blobs if it links to the store of another data
// folder, and otherwise "".
func (l *LiveBlobs) ForeignLink() string {
	if err := blobstore.CheckOwner(l.directory()); !errors.Is(err, blobstore.ErrOtherOwner) {
		return ""
	}
	return filepath.Join(l.dir, datadir.BlobsDir)
}

// TakeOverLink makes the data folder the owner of the store that its folder blobs links to.
func (l *LiveBlobs) TakeOverLink(ctx context.Context) error { return l.directory().Claim(ctx) }
