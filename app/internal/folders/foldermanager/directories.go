package foldermanager

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"

	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/internal/base/cause"
	"hearth/relay/admin/computer"
)

// Directories implements [computer.Folders].
func (m *Manager) Directories(dir string) (computer.Listing, error) {
	listing, err := foldersync.ListDirectories(m.data, dir)
	if err != nil {
		err = cause.WithHint(err, RescueAdvice(m.data, dir))
	}
	return convertListing(dir, listing), err
}

// RescueAdvice says what to do before removing a folder whose files may be only on the relay.
func RescueAdvice(data, dir string) string {
	command := config.Command(data, "history "+config.Quote(dir)+" --as-of now --to NEW_DIR")
	return `If you have neither the passphrase nor a recovery file, this computer may have the last key, so first rescue the files with "` + command + `".`
}

// DescribeBackup implements [computer.Folders].
func (m *Manager) DescribeBackup(ctx context.Context, dir, path string) (text string, protected bool, err error) {
	f, err := m.find(dir)
	if err != nil {
		return "", false, err
	}

	return localrelay.DescribeBackup(ctx, f.options, m.data, []string{path})
}

// LeaveOff implements [computer.Folders].
func (m *Manager) LeaveOff(ctx context.Context, dir string, r computer.LeaveOffRequest, progress func(computer.LeaveOffProgress)) (computer.LeaveOffResult, error) {
	onStatus := func(s foldersync.Status) { progress(computer.LeaveOffProgress{Done: s.DoneBytes, Total: s.TotalBytes}) }

	ctx = m.limited(ctx)
	var freed foldersync.Freed
	var backup string
	err := m.edit(dir, func(f *folder) error {
		report := func(p computer.LeaveOffProgress) {
			if f.snapshot().State != computer.FolderSyncing { // no worker would notice a change
				f.publish(computer.FolderSyncing, "")
			}
			progress(p)
		}
		onBackup := func(done, total uint64) {
			report(computer.LeaveOffProgress{BackingUp: true, Done: int64(done), Total: int64(total)})
		}
		onFreed := func(freed foldersync.Freed) {
			report(computer.LeaveOffProgress{Deleting: true, Done: freed.Read, Total: freed.Total})
		}

		approve := func(e foldersync.Extent) (err error) {
			if !r.WithoutBackup {
				backup, err = localrelay.EnsureBackup(ctx, f.options, m.data, e, onBackup)
			}
			return err
		}
		return m.withOpen(ctx, f, onStatus, func(open *foldersync.Folder) (err error) {
			freed, err = open.LeaveOffIf(ctx, []string{r.Path}, approve, onFreed)
			return err
		})
	})
	return computer.LeaveOffResult{Freed: freed.Bytes, Kept: convertProblems(freed.Kept), Backup: backup}, err
}

// BringBack implements [computer.Folders].
func (m *Manager) BringBack(ctx context.Context, dir, path string) error {
	ctx = m.limited(ctx)
	return m.edit(dir, func(f *folder) error {
		return m.withOpen(ctx, f, func(foldersync.Status) {}, func(open *foldersync.Folder) error { return open.BringBack([]string{path}) })
	})
}

// leaveOffAtJoin refuses a directory that exists here, because that would delete files without a question.
func leaveOffAtJoin(ctx context.Context, open *foldersync.Folder, dirs []string) error {
	present, err := open.CheckLeaveOff(ctx, dirs)
	if err != nil {
		return err
	}
	if present {
		return errors.New("a chosen directory is already on this computer: join first, and then leave it off")
	}

	_, err = open.LeaveOff(ctx, dirs, nil)
	return err
}

// loadLeftOff updates the folder's left-off directories if they may have changed.
func (f *folder) loadLeftOff() {
	wasCurrent := f.leftOffLoaded.Swap(true)
	if wasCurrent {
		return
	}

	dirs, err := foldersync.LeftOff(f.options.Data, f.options.Dir)
	if err != nil {
		slog.Debug("cannot read a folder's left-off directories", "folder", f.options.Dir, "error", err)
		return
	}
	f.update(func(d *computer.Folder) { d.LeftOff = dirs })
}

func convertListing(dir string, l foldersync.Listing) computer.Listing {
	withoutRoom := foldersync.Listing{Directories: l.Directories, Due: l.Due}
	listing := computer.Listing{Lacking: l.Lacking(), Room: l.Room, Due: withoutRoom.Shortfall}
	for _, d := range l.Directories {
		_, missing := os.Lstat(filepath.Join(dir, filepath.FromSlash(d.Path)))
		listing.Directories = append(listing.Directories, computer.Directory{
			Path: d.Path, Files: d.Files, Bytes: d.Bytes, Absent: d.Absent, LeftOff: d.LeftOff, Present: missing == nil || d.Absent < d.Bytes,
		})
	}
	return listing
}
