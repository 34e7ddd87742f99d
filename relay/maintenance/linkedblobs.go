package maintenance

import (
	"context"
	"errors"
	"path/filepath"

	"hearth/relay/datafolder"
	"hearth/relay/store/blobstore"
)

// blobDirectory returns the folder blobs of the data in dir. It refuses deletions if it links
// to the store of another data folder.
func blobDirectory(dir string) *blobstore.Directory {
	folderID := func() (string, error) { return datafolder.FolderID(dir) }
	return blobstore.NewLiveDirectory(filepath.Join(dir, datafolder.BlobsDir), folderID)
}

// ForeignLink returns the path of the folder blobs if it links to the store of another data
// folder, and otherwise "".
func (l *LiveBlobs) ForeignLink() string {
	if err := blobstore.CheckOwner(l.directory()); !errors.Is(err, blobstore.ErrOtherOwner) {
		return ""
	}
	return filepath.Join(l.dir, datafolder.BlobsDir)
}

// TakeOverLink makes the data folder the owner of the store that its folder blobs links to.
func (l *LiveBlobs) TakeOverLink(ctx context.Context) error { return l.directory().Claim(ctx) }
