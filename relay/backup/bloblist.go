package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"hearth/relay/internal/blobstore"
	"hearth/relay/protocol"
)

// An incremental backup has a blob list beside it, which pruning can read without the
// backup's key. Each line is a path in BlobsFolder. The last line is a checksum, because a
// damaged list would get blobs deleted.

const (
	// BlobsFolder is the folder beside incremental backups that holds their blobs.
	BlobsFolder = "backup-blobs"

	// listSuffix is appended to a backup's name to name its blob list.
	listSuffix = ".blobs"
)

func listLine(dir string, id protocol.BlobID) string {
	return fmt.Sprintf("%s/%x/%s\n", dir, id[:1], id)
}

func listChecksum(lines []byte) []byte {
	return fmt.Appendf(nil, "# sha256 %x\n", sha256.Sum256(lines))
}

// readList adds the lines of a blob list to listed.
func readList(path string, listed map[string]bool) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}

	end := max(0, bytes.LastIndexByte(data, '#'))
	if !bytes.Equal(data[end:], listChecksum(data[:end])) {
		return fmt.Errorf("the blob list %s is corrupt", path)
	}

	for line := range bytes.Lines(data[:end]) {
		listed[string(line)] = true
	}
	return nil
}

// copies returns the store of the folder's incremental backups.
func (f folder) copies() *blobstore.Directory {
	return blobstore.NewDirectory(filepath.Join(f.path, BlobsFolder))
}

// listedBlobs reads all blob lists in the folder, also those of backups that the marker
// does not know. It fails if a list is unreadable, or known to be missing.
func (f folder) listedBlobs() (map[string]bool, error) {
	m, err := f.readMarker()
	if err != nil {
		return nil, err
	}

	entries, err := os.ReadDir(f.path)
	if err != nil {
		return nil, err
	}

	lists := make(map[string]bool)
	for _, k := range m.Backups {
		if k.Incremental {
			lists[k.Name+listSuffix] = true
		}
	}
	for _, e := range entries {
		switch {
		case isPart(e.Name()):
			return nil, errors.New("another program is writing a backup to the folder")
		case strings.HasSuffix(e.Name(), listSuffix) && !strings.HasPrefix(e.Name(), "._"): // macOS adds those
			lists[e.Name()] = true
		}
	}

	listed := make(map[string]bool)
	for name := range lists {
		if err := readList(filepath.Join(f.path, name), listed); err != nil {
			return nil, err
		}
	}
	return listed, nil
}

// pruneBlobs deletes the copies that no blob list names, and returns their number.
func (f folder) pruneBlobs(ctx context.Context) (deleted int, err error) {
	copies := f.copies()
	dirs, err := copies.Dirs(ctx)
	if errors.Is(err, blobstore.ErrOffline) {
		return 0, nil // the folder has had no incremental backup
	}
	if err != nil {
		return 0, err
	}

	listed, err := f.listedBlobs()
	if err != nil {
		return 0, err
	}

	for _, dir := range dirs {
		ids, err := copies.List(ctx, dir)
		if err != nil {
			return deleted, err
		}

		total := len(ids)
		ids = slices.DeleteFunc(ids, func(id protocol.BlobID) bool { return listed[listLine(dir, id)] })
		if len(ids) == total {
			err = copies.DeleteDir(ctx, dir)
		} else {
			err = copies.Delete(ctx, dir, ids...)
		}
		if err != nil {
			return deleted, err
		}
		deleted += len(ids)
	}
	return deleted, nil
}
