package foldermanager

import (
	"context"
	"errors"
	"log/slog"
	"strings"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

// Move implements [computer.Folders].
func (m *Manager) Move(ctx context.Context, dir, stream, passphrase string, progress func(done, total uint64)) (backup string, err error) {
	err = m.edit(dir, func(f *folder) error {
		return m.move(m.limited(ctx), f, stream, passphrase, progress, func(moved *foldersync.Folder) {
			backup = localrelay.BackUpMove(ctx, f.options, m.data, moved)
		})
	})
	return backup, err
}

// move calls onMoved once the new key is saved.
func (m *Manager) move(ctx context.Context, f *folder, stream, passphrase string, progress func(done, total uint64), onMoved func(*foldersync.Folder)) error {
	if strings.TrimSpace(passphrase) == "" {
		return errors.New("enter a passphrase")
	}

	onStatus := func(s foldersync.Status) { progress(uint64(s.DoneBytes), uint64(s.TotalBytes)) }
	return m.withOpen(ctx, f, onStatus, func(open *foldersync.Folder) (err error) {
		if stream == "" {
			err = m.moveToNext(ctx, open, passphrase)
		} else {
			err = open.Move(ctx, stream, passphrase)
		}
		if err != nil {
			return err
		}
		if err := f.saveKey(context.WithoutCancel(ctx), open.Key()); err != nil {
			return err
		}

		onMoved(open)
		return nil
	})
}

// reportRepeatedMove logs that a sync has repeated a move, and makes a backup due.
func (f *folder) reportRepeatedMove(ctx context.Context, moved *foldersync.Folder) {
	backup := localrelay.BackUpMove(ctx, f.options, f.options.Data, moved)
	slog.Info("repeated a folder's move that the relay had lost", "folder", f.options.Dir, "backup", backup)
}

// moveToNext resumes or follows a move to a later generation of the stream, or else starts one.
func (m *Manager) moveToNext(ctx context.Context, open *foldersync.Folder, passphrase string) error {
	streams, err := m.listStreams(ctx)
	if err != nil {
		return err
	}

	next := latest(streams, open.Stream())
	if next == open.Stream() {
		next = nextGeneration(next)
	}

	// A stopped move leaves its name taken, or blocked once its copy is erased.
	const attempts = 5
	for range attempts {
		err = open.Move(ctx, next, passphrase)
		taken := errors.Is(err, foldersync.ErrNameTaken) || errors.Is(err, foldersync.ErrStaleMove)
		if !taken && !errors.Is(err, client.ErrForbidden) {
			break
		}
		next = nextGeneration(next)
	}
	return err
}

// adoptStream updates the list if the folder's state names another stream: after a move here,
// by "hearth sync", or just before a crash. The folder must have no worker.
func (m *Manager) adoptStream(f *folder) {
	stream := foldersync.SavedStream(f.stateDir)
	if stream == "" || stream == f.stream() {
		return
	}

	f.update(func(d *computer.Folder) { d.Stream = stream })
	f.key.Store(nil) // the stored key is at least as new
	if err := m.save(m.folders); err != nil {
		slog.Warn("cannot save a folder's new stream", "folder", f.options.Dir, "error", err)
	}
}
