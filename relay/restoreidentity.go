package relay

import (
	"cmp"
	"context"
	"errors"
	"io"
	"iter"
	"os"
	"path/filepath"

	"hearth/internal/base/cause"
	"hearth/internal/base/clock"
	"hearth/internal/base/durable"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/maintenance"
)

// RestoreIdentity takes the identity key of the stopped relay in dir from the first backup that has
// the key that the owner has accepted. If dir has neither that record nor a valid key, it takes the
// first key. It keeps the replaced file, and changes nothing else.
func RestoreIdentity(ctx context.Context, dir string, backups iter.Seq[backup.RepairSource]) (r admin.IdentityRepair, err error) {
	if maintenance.RestoreInterrupted(dir) {
		return r, &UnfinishedError{Dir: dir}
	}
	if _, err := datafolder.FindDatabase(dir); err != nil {
		return r, err
	}

	lock, err := datafolder.LockDatabase(ctx, dir)
	if err != nil {
		return r, lockError(ctx, dir, err)
	}
	defer lock.Close()

	current, _ := access.RelayID(dir) // empty for a damaged key
	r.ID = cmp.Or(access.AcceptedID(dir), current)
	if current != "" && current == r.ID {
		r.Intact = true
		return r, nil
	}

	for source := range backups {
		key, id, err := readIdentityKey(ctx, source)
		switch {
		case ctx.Err() != nil:
			return r, ctx.Err()
		case err != nil:
			r.Unread = append(r.Unread, admin.UnreadBackup{Name: source.Location, Reason: cause.Text(err), Err: err})
			continue
		case key == nil, r.ID != "" && id != r.ID:
			continue
		}

		r.Replaced, err = replaceIdentityKey(dir, key)
		if err != nil {
			return r, err
		}
		r.ID = id
		r.Backup = source.Location
		return r, nil
	}
	return r, admin.ErrNoIdentityKey
}

// readIdentityKey returns a backup's identity file and its relay ID, or nil if it has none. The ID
// proves the key, so the rest of the backup may be damaged.
func readIdentityKey(ctx context.Context, source backup.RepairSource) (key []byte, id string, err error) {
	r, err := source.Open(ctx)
	if err != nil {
		return nil, "", err
	}
	defer r.Close()

	for {
		record, err := r.Next()
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, "", err
		}
		if record.File == nil { // the files come first
			return nil, "", nil
		}
		if record.File.Name != datafolder.IdentityFile {
			continue
		}

		identity, err := access.ParseIdentity(record.File.Data)
		if err != nil || identity.RelayID() != r.Manifest().Relay {
			return nil, "", errors.New("the identity key was already damaged when the backup was made")
		}
		return record.File.Data, identity.RelayID(), nil
	}
}

// replaceIdentityKey writes the identity file, and returns the new path of the earlier file, if any.
// It renames that file, which may be unreadable, once the disk has accepted the key.
func replaceIdentityKey(dir string, key []byte) (kept string, err error) {
	if err := datafolder.CheckUnshared(dir, datafolder.IdentityFile); err != nil {
		return "", err
	}
	path, err := durable.Resolve(filepath.Join(dir, datafolder.IdentityFile))
	if err != nil {
		return "", err
	}
	if _, err := os.Lstat(path); errors.Is(err, os.ErrNotExist) {
		return "", durable.WriteFile(path, key)
	}

	kept = path + ".replaced-" + clock.Now().UTC().Format("20060102T150405.000Z")
	err = durable.Replace(path, func(f *os.File) error {
		if _, err := f.Write(key); err != nil {
			return err
		}
		if err := f.Sync(); err != nil {
			return err
		}
		return os.Rename(path, kept)
	})
	if err != nil {
		return "", err
	}
	return kept, nil
}
