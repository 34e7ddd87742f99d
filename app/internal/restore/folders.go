package restore

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/cause"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
)

// folder is a stream of a backup that holds a synced folder, or may hold one.
type folder struct {
	computer.BackupFolder
	key     []byte             // nil while it is unknown
	reader  *foldersync.Reader // nil until the folder is open
	foreign bool               // the stream has turned out to hold other data

	declared     bool // a recovery entry says that it is a folder
	byPassphrase bool // it was opened without a key
	superseded   bool // it is locked, and an open folder has moved from it
}

func (b *Backup) relay(space string) client.Relay {
	return client.Relay{URL: b.view.URL, AccessKey: b.view.Keys[space]}
}

func (b *Backup) find(stream admin.StreamRef) *folder {
	at := slices.IndexFunc(b.folders, func(f *folder) bool { return f.Stream == stream })
	if at < 0 {
		return nil
	}
	return b.folders[at]
}

// findFolders sets b.folders, with the keys that are wrapped to identities. It reads no log.
func (b *Backup) findFolders(ctx context.Context, identities []byte) error {
	streams, err := b.view.List(ctx)
	if err != nil {
		return err
	}
	slices.SortStableFunc(streams, func(a, b relay.ViewedStream) int { return a.Created.Compare(b.Created) })

	for _, s := range streams {
		encrypted, err := foldersync.IsEncrypted(ctx, b.relay(s.Space), s.Name)
		if err != nil {
			return b.explain(err)
		}
		if !encrypted && !s.HasBlobs {
			continue
		}

		b.folders = append(b.folders, &folder{
			Stream: s.StreamRef, Name: s.Name, Created: s.Created, Stored: int64(s.Bytes), Unlisted: !s.HasBlobs, LostBlobs: int(s.LostBlobs),
			foreign: !encrypted,
		})
	}

	for space := range b.view.Keys {
		if err := b.markDeclared(ctx, space); err != nil {
			return b.explain(err)
		}
	}
	return b.addWrappedKeys(ctx, identities)
}

// markDeclared marks the folders that the recovery entries of a space name. A folder of format 1
// has no blobs, so only an entry tells it from an app's data.
func (b *Backup) markDeclared(ctx context.Context, space string) error {
	names, err := foldersync.DeclaredStreams(ctx, b.relay(space))
	for _, name := range names {
		if f := b.find(admin.StreamRef{Space: space, Name: name}); f != nil {
			f.declared = true
			f.Unlisted = false
		}
	}
	return err
}

func (b *Backup) addWrappedKeys(ctx context.Context, identities []byte) error {
	if len(identities) == 0 {
		return nil
	}

	file, err := recovery.Parse(identities)
	if err != nil {
		return err
	}

	for space := range b.view.Keys {
		keys, err := foldersync.WrappedKeys(ctx, b.relay(space), file.Identities)
		if err != nil {
			return b.explain(err)
		}

		for _, k := range keys {
			if f := b.find(admin.StreamRef{Space: space, Name: k.Stream}); f != nil {
				f.Name = k.Name
				f.Covered = true
				f.key = k.Key
			}
		}
	}
	return nil
}

// open reads the log of f, if its key is known or the passphrase is right.
func (b *Backup) open(ctx context.Context, f *folder, passphrase string) error {
	settled := f.Open || f.foreign || f.Problem != ""
	if settled || f.key == nil && passphrase == "" {
		return nil
	}

	dir, err := os.MkdirTemp(b.temp.path, "index-")
	if err != nil {
		return b.temp.explain(err)
	}

	o := foldersync.Options{
		Stream: f.Stream.Name, Key: f.key, Passphrase: passphrase,
		Relay: func() (client.Relay, error) { return b.relay(f.Stream.Space), nil },
	}
	f.reader, err = foldersync.OpenReader(ctx, o, filepath.Join(dir, "index.db"))
	switch {
	case errors.Is(err, client.ErrWrongPassphrase):
		f.key = nil
		return nil
	case errors.Is(err, foldersync.ErrNotFolder):
		f.foreign = true
		return nil
	case ctx.Err() != nil && err != nil, errors.Is(err, foldersync.ErrState), errors.Is(err, client.ErrUnavailable):
		return b.temp.explain(b.explain(err))
	case err != nil:
		f.Problem = cause.Text(err)
		return nil // one folder does not stop the others
	}

	f.Open = true
	f.byPassphrase = f.key == nil
	f.Unlisted = false
	f.Files = f.reader.Files
	f.Bytes = f.reader.Bytes
	f.Creator = f.reader.Creator
	f.MovedTo = f.reader.MovedTo
	return nil
}

// openAll opens the folders that it can, and returns all folders once, oldest first. It fails
// if a passphrase opens none although one needs it.
func (b *Backup) openAll(ctx context.Context, passphrase string) ([]*folder, error) {
	if err := b.openEach(ctx, ""); err != nil {
		return nil, err
	}

	if err := b.openEach(ctx, passphrase); err != nil {
		return nil, err
	}

	folders, err := b.current()
	if err != nil {
		return nil, err
	}

	for _, f := range folders {
		if f.locked() && !f.Unlisted && !f.declared {
			f.Unlisted = b.view.HasOnlySnapshots(ctx, f.Stream)
		}
	}

	needed := slices.ContainsFunc(folders, func(f *folder) bool { return f.locked() && !f.Unlisted })
	accepted := slices.ContainsFunc(b.folders, func(f *folder) bool { return f.byPassphrase })
	if passphrase != "" && needed && !accepted {
		return nil, cause.Reword(computer.ErrFolderLocked, "the passphrase opens none of the locked folders")
	}
	return folders, nil
}

// openEach starts with the newest folders, because those hold the keys from before their moves.
func (b *Backup) openEach(ctx context.Context, passphrase string) error {
	for _, f := range slices.Backward(b.folders) {
		if err := b.open(ctx, f, passphrase); err != nil {
			return err
		}

		for _, earlier := range b.predecessors(f) {
			if earlier.key == nil {
				earlier.key = f.reader.Keys[earlier.Stream.Name]
			}
		}
	}
	return nil
}

func (f *folder) locked() bool { return !f.Open && f.Problem == "" }

// predecessors returns the streams from which f says that it has moved.
func (b *Backup) predecessors(f *folder) (list []*folder) {
	if !f.Open {
		return nil
	}

	for _, name := range f.reader.From {
		earlier := b.find(admin.StreamRef{Space: f.Stream.Space, Name: name})
		if earlier != nil && earlier != f && !earlier.Created.After(f.Created) { // or else its name was used again
			list = append(list, earlier)
		}
	}
	return list
}

// current returns the folders without the other streams of their moves. A move may be unfinished
// or abandoned, so an open stream is left out only if another has all its files.
func (b *Backup) current() ([]*folder, error) {
	redundant := make(map[*folder]bool)
	for _, f := range b.folders {
		for _, earlier := range b.predecessors(f) {
			if !earlier.Open {
				earlier.Unlisted = true // a move by an earlier release has not passed its key on
				earlier.superseded = true
				continue
			}

			complete, err := f.reader.Includes(earlier.reader)
			if err != nil {
				return nil, err
			}
			partial, err := earlier.reader.Includes(f.reader)
			if err != nil {
				return nil, err
			}

			if complete && (!partial || earlier.MovedTo != "") {
				redundant[earlier] = true
			} else if partial {
				redundant[f] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(b.folders), func(f *folder) bool { return f.foreign || redundant[f] }), nil
}
