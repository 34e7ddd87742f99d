package adminservice

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/data/foldername"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/backup/recovery"
	"hearth/relay/datafolder"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

// recoveryPageBytes is how much of a recovery stream is read at once.
const recoveryPageBytes = 1 << 20

// declineMu serializes the updates of the declined folders.
var declineMu sync.Mutex

// syncedFolder is a stream that has blobs, or that an entry names.
type syncedFolder struct {
	blobstore.Stream
	blobless bool // it has format 1
}

// coveredFolder is a folder whose first entry for the recipient is at position seq of the stream keys.
type coveredFolder struct {
	syncedFolder
	name admin.UncoveredFolder
	keys blobstore.Stream
	seq  uint64
}

// storedEntry is an entry with its place in a recovery stream.
type storedEntry struct {
	recovery.Entry
	keys blobstore.Stream
	seq  uint64
}

// coverage lists the folders that have an entry for recipient, and those that have none, except
// the declined ones, the streams that a move has replaced, and those in an app's space.
func (sv StoreView) coverage(ctx context.Context, recipient string) (covered []coveredFolder, uncovered []admin.UncoveredFolder, err error) {
	spaces, err := sv.folderSpaces(ctx)
	if err != nil {
		return nil, nil, err
	}

	declined := datafolder.ReadDeclined(sv.dir)
	for _, space := range spaces {
		if len(space.entries) == 0 && sv.isAppSpace(ctx, space.name) {
			continue
		}

		for _, f := range space.folders {
			name := nameFolder(f.Stream, space.entries)
			covers := func(e storedEntry) bool { return recipient != "" && e.Recipient == recipient && describes(e, f.Stream) }

			switch i := slices.IndexFunc(space.entries, covers); {
			case i >= 0:
				covered = append(covered, coveredFolder{syncedFolder: f, name: name, keys: space.entries[i].keys, seq: space.entries[i].seq})
			case !slices.Contains(declined, f.Dir()) && !sv.hasMoved(ctx, f.Stream, space):
				uncovered = append(uncovered, name)
			}
		}
	}
	return covered, uncovered, nil
}

// folderSpace is a space with its folders and its recovery entries.
type folderSpace struct {
	name    string
	folders []syncedFolder
	entries []storedEntry
}

// folderSpaces returns the spaces that have folders, sorted by name. Without blobs, a space counts
// only while a key or this computer can use it.
func (sv StoreView) folderSpaces(ctx context.Context) (spaces []folderSpace, err error) {
	withBlobs, err := sv.store.BlobStreams(ctx)
	if err != nil {
		return nil, err
	}

	keys, _ := sv.store.AccessKeys(ctx) // Verify reports corrupt keys
	folders := map[string][]syncedFolder{access.DefaultSpace: nil}
	for _, key := range keys {
		folders[key.Space] = nil
	}
	for _, u := range withBlobs {
		folders[u.Space] = append(folders[u.Space], syncedFolder{Stream: u.Stream})
	}

	for _, name := range slices.Sorted(maps.Keys(folders)) {
		space := folderSpace{name: name, folders: folders[name]}
		if space.entries, err = sv.recoveryEntries(ctx, name); err != nil {
			return nil, err
		}
		if err := sv.addBlobless(ctx, &space); err != nil {
			return nil, err
		}

		if len(space.folders) > 0 {
			spaces = append(spaces, space)
		}
	}
	return spaces, nil
}

// addBlobless adds the existing folders that only the entries of a space reveal.
func (sv StoreView) addBlobless(ctx context.Context, space *folderSpace) error {
	for _, e := range space.entries {
		if slices.ContainsFunc(space.folders, func(f syncedFolder) bool { return f.Name == e.Stream }) {
			continue
		}

		stream, err := sv.store.Stream(ctx, store.Ref{Space: space.name, Name: e.Stream})
		if cause.Has[*store.NotFoundError](err) || cause.Has[*store.CorruptError](err) {
			continue
		}
		if err != nil {
			return err
		}

		if f := blobstore.StreamOf(stream); describes(e, f) {
			space.folders = append(space.folders, syncedFolder{Stream: f, blobless: true})
		}
	}
	return nil
}

// nameFolder prefers the name in an entry for any key, because a move may have changed the stream's.
func nameFolder(f blobstore.Stream, entries []storedEntry) admin.UncoveredFolder {
	name := foldername.Display(f.Name)
	if i := slices.IndexFunc(entries, func(e storedEntry) bool { return describes(e, f) }); i >= 0 {
		name = escape.StripControls(entries[i].Name)
	}
	return admin.UncoveredFolder{StreamRef: admin.StreamRef(f.Ref), Folder: name}
}

func describes(e storedEntry, f blobstore.Stream) bool {
	return e.Stream == f.Name && protocol.Identity(e.Identity) == f.Identity
}

// hasMoved reports whether another folder of the space continues f.
func (sv StoreView) hasMoved(ctx context.Context, f blobstore.Stream, space folderSpace) bool {
	for _, next := range space.folders {
		if foldername.Replaces(next.Name, f.Name) {
			return true
		}

		continues := func(e storedEntry) bool { return describes(e, next.Stream) && slices.Contains(e.From, f.Name) }
		if next.Stream == f || !slices.ContainsFunc(space.entries, continues) {
			continue
		}

		// After an erasure, a new folder may have the former name.
		from, fromErr := sv.store.Stream(ctx, f.Ref)
		to, toErr := sv.store.Stream(ctx, next.Ref)
		if fromErr == nil && toErr == nil && !from.CreatedAt.After(to.CreatedAt) {
			return true
		}
	}
	return false
}

// recoveryEntries returns the plain parts of a space's entries. It stops at damage.
func (sv StoreView) recoveryEntries(ctx context.Context, space string) (entries []storedEntry, err error) {
	read := store.Read{Space: space, Name: admin.RecoveryStream, Bytes: recoveryPageBytes}
	for size := 0; read.Behind < recovery.MaxStreamEntries && size < recovery.MaxStreamBytes; {
		read.Entries = recovery.MaxStreamEntries - int(read.Behind)
		page, err := sv.store.Page(ctx, read)
		if cause.Has[*store.NotFoundError](err) || cause.Has[*store.CorruptError](err) {
			break
		}
		if err != nil {
			return nil, err
		}

		keys := blobstore.Stream{Ref: read.Ref, Identity: page.Stream}
		for stored, err := range page.All() {
			if err != nil {
				break
			}

			size += len(stored.Data)
			if e, err := recovery.Decode(stored.Data); err == nil {
				e.Wrapped = nil
				entries = append(entries, storedEntry{Entry: e, keys: keys, seq: stored.Seq})
			}
		}

		if page.Count == 0 || page.Last == page.Head {
			break
		}
		read.Behind = page.Last
	}
	return entries, nil
}

// DeclineRecovery implements [admin.Keeper].
func (sv StoreView) DeclineRecovery(ctx context.Context, folders []admin.UncoveredFolder) error {
	spaces, err := sv.folderSpaces(ctx)
	if err != nil {
		return err
	}

	declineMu.Lock()
	defer declineMu.Unlock()

	wanted := make(map[store.Ref]bool)
	for _, f := range folders {
		wanted[store.Ref(f.StreamRef)] = true
	}

	before := datafolder.ReadDeclined(sv.dir)
	var after []string // without the folders that no longer exist
	for _, space := range spaces {
		for _, f := range space.folders {
			if wanted[f.Ref] || slices.Contains(before, f.Dir()) {
				after = append(after, f.Dir())
			}
			delete(wanted, f.Ref)
		}
	}

	for ref := range wanted {
		return fmt.Errorf("space %q has no folder with the stream %q", ref.Space, ref.Name)
	}
	return datafolder.WriteDeclined(sv.dir, after)
}

// DeclineRecovery implements [admin.Keeper]. It notifies other windows.
func (svc *Service) DeclineRecovery(ctx context.Context, folders []admin.UncoveredFolder) error {
	defer svc.relay.Hub.Nudge()
	return svc.StoreView.DeclineRecovery(ctx, folders)
}
