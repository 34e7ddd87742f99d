package foldermanager

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
)

// copiesDir, in the data folder, holds the files of [Manager.CopyVersion].
const copiesDir = "opened-copies"

// recheckTimeout limits how long a list of versions waits for the relay.
const recheckTimeout = 5 * time.Second

// Files implements [computer.Folders].
func (m *Manager) Files(dir string) ([]computer.FileVersion, error) {
	return foldersync.Files(m.data, dir)
}

// History implements [computer.Folders].
func (m *Manager) History(dir, path string) ([]computer.FileVersion, error) {
	versions, err := foldersync.History(m.data, dir, path)
	hasExpired := slices.ContainsFunc(versions, func(v computer.FileVersion) bool { return v.Expired })
	if hasExpired && m.recheck(dir, path, versions) != nil {
		for i := range versions {
			versions[i].Expired = false // unknown, so the window offers a restore, which says what is wrong
		}
	}
	return versions, err
}

// recheck asks the relay about the expired versions.
func (m *Manager) recheck(dir, path string, versions []computer.FileVersion) error {
	ctx, cancel := context.WithTimeout(m.ctx, recheckTimeout)
	defer cancel()

	_, o, err := m.unlock(ctx, dir)
	if err != nil {
		return err
	}
	return foldersync.Recheck(ctx, o, path, versions)
}

// Restore implements [computer.Folders].
func (m *Manager) Restore(ctx context.Context, dir string, v computer.FileVersion) (kept string, err error) {
	_, o, err := m.unlock(ctx, dir)
	if err != nil {
		return "", err
	}
	result, err := foldersync.Restore(m.limited(ctx), o, v.Path, v.Number)
	return result.Kept, reword(err)
}

// Changes implements [computer.Folders].
func (m *Manager) Changes(dir string) ([]computer.FolderChange, error) {
	return foldersync.Changes(m.data, dir)
}

// PlanRewind implements [computer.Folders].
func (m *Manager) PlanRewind(ctx context.Context, dir string, w computer.Rewind) (computer.RewindPlan, error) {
	_, o, err := m.unlock(ctx, dir)
	if err != nil {
		return computer.RewindPlan{}, err
	}
	plan, err := foldersync.PlanRewind(ctx, o, w)
	return plan, reword(err)
}

// Rewind implements [computer.Folders].
func (m *Manager) Rewind(ctx context.Context, dir string, w computer.Rewind, progress func(done, total uint64)) (computer.RewindPlan, error) {
	f, o, err := m.unlock(ctx, dir)
	if err != nil {
		return computer.RewindPlan{}, err
	}

	plan, err := foldersync.Rewind(m.limited(ctx), o, w, unsigned(progress))
	complete := err == nil && w.Path == "." && len(plan.Expired) == 0
	undone := func(c computer.MassChange) bool { return c.Number == w.Undo || w.Before > 0 && c.Number >= w.Before }
	f.update(func(d *computer.Folder) { // a paused folder has no worker that would
		d.Revision++
		if complete {
			d.MassChanges = slices.DeleteFunc(slices.Clone(d.MassChanges), undone)
		}
	})
	return plan, reword(err)
}

// CopyVersion implements [computer.Folders].
func (m *Manager) CopyVersion(ctx context.Context, dir string, v computer.FileVersion, progress func(done, total uint64)) (string, error) {
	_, o, err := m.unlock(ctx, dir)
	if err != nil {
		return "", err
	}

	to := filepath.Join(m.data, copiesDir, rand.Text())
	if err := os.MkdirAll(to, 0o700); err != nil {
		return "", err
	}

	plan, err := foldersync.CopyEarlier(m.limited(ctx), o, computer.Rewind{Path: v.Path, Version: v.Number}, to, unsigned(progress))
	if err != nil {
		return "", reword(err)
	}
	if len(plan.Expired) > 0 {
		return "", errors.New("this version has expired: the relay no longer has its content")
	}

	name := filepath.Join(to, path.Base(v.Path))
	return name, os.Chmod(name, 0o400) // an edit would be deleted with the copy
}

func (m *Manager) deleteCopies() {
	_ = os.RemoveAll(filepath.Join(m.data, copiesDir)) // Windows keeps an open file until the next call
}

// DismissMassChanges implements [computer.Folders].
func (m *Manager) DismissMassChanges(dir string) error {
	return m.edit(dir, func(f *folder) error {
		if err := foldersync.DismissMassChanges(m.data, dir); err != nil {
			return err
		}
		status := f.snapshot()
		status.MassChanges = nil
		saveProblems(f.stateDir, problem.OfFolder(status))
		f.update(func(d *computer.Folder) { d.MassChanges = nil })
		return nil
	})
}

// ResolveConflict implements [computer.Folders].
func (m *Manager) ResolveConflict(dir, path string, keepCopy bool) error {
	f, o, err := m.unlock(m.ctx, dir)
	if err != nil {
		return err
	}

	err = foldersync.ResolveConflict(m.ctx, o, path, keepCopy)
	f.loadConflicts(f.conflictCopies())
	return reword(err)
}

// unlock returns a folder and its options with the key.
func (m *Manager) unlock(ctx context.Context, dir string) (*folder, foldersync.Options, error) {
	f, err := m.find(dir)
	if err != nil {
		return nil, foldersync.Options{}, err
	}
	o, err := f.withSecrets(ctx, "")
	return f, o, err
}

func unsigned(progress func(done, total uint64)) func(done, total int64) {
	return func(done, total int64) { progress(uint64(done), uint64(total)) }
}
