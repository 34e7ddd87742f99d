package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

// maxNamed limits the streams that an error lists.
const maxNamed = 20

// Files returns the files that s selects in its stream, sorted by path.
func (b *Backup) Files(ctx context.Context, s computer.BackupSelection) ([]computer.BackupFile, error) {
	paths, err := cleanPaths(s.Paths)
	if err != nil {
		return nil, err
	}

	f, err := b.openOne(ctx, s)
	if err != nil {
		return nil, err
	}

	files, _, err := f.reader.List(paths)
	return files, err
}

// openOne opens the stream that s names, and then reads no other log. Without such a stream, s may
// have the name of a folder.
func (b *Backup) openOne(ctx context.Context, s computer.BackupSelection) (f *folder, err error) {
	if f = b.find(s.Stream); f == nil {
		if f, err = b.findByName(ctx, s); err != nil {
			return nil, err
		}
	}
	if err := b.open(ctx, f, s.Passphrase); err != nil {
		return nil, err
	}

	switch {
	case f.Open:
		return f, nil
	case f.foreign:
		return nil, fmt.Errorf("the stream %q holds no synced folder", f.Stream.Name)
	case f.Problem != "":
		return nil, fmt.Errorf("cannot read the stream %q: %s", f.Stream.Name, f.Problem)
	case s.Passphrase != "":
		return nil, fmt.Errorf("the passphrase is wrong for %s: %w", escape.Quote(f.Name), computer.ErrFolderLocked)
	}
	return nil, fmt.Errorf("no recovery file opens %s: %w", escape.Quote(f.Name), computer.ErrFolderLocked)
}

// findByName returns the only current folder that has the name in s.Stream.
func (b *Backup) findByName(ctx context.Context, s computer.BackupSelection) (*folder, error) {
	name := s.Stream.Name
	if slices.Contains(b.view.Lacking, name) {
		return nil, omittedError{fmt.Errorf("this backup has no intact copy of the stream %q: choose an earlier backup", name)}
	}

	if err := b.openEach(ctx, s.Passphrase); err != nil { // only the logs tell of moves
		return nil, err
	}
	folders, err := b.current()
	if err != nil {
		return nil, err
	}

	named := slices.DeleteFunc(slices.Clone(folders), func(f *folder) bool {
		return f.Stream.Space != s.Stream.Space || !strings.EqualFold(norm.NFC.String(f.Name), norm.NFC.String(name))
	})
	switch len(named) {
	case 0:
		return nil, b.explainAbsence(fmt.Errorf("the backup has no folder or stream %q; it has: %s", name, listStreams(folders, s.Stream.Space)))
	case 1:
		return named[0], nil
	}
	return nil, fmt.Errorf("several folders have the name %s; choose a stream: %s", escape.Quote(name), listStreams(named, s.Stream.Space))
}

// listStreams names the streams of folders for a user who has selected a space.
func listStreams(folders []*folder, space string) string {
	var names []string
	for _, f := range folders[:min(len(folders), maxNamed)] {
		name := f.Stream.Name
		if f.Stream.Space != space {
			name += " in the space " + f.Stream.Space
		}

		switch {
		case f.MovedTo != "":
			name += " (outdated: moved to " + f.MovedTo + ")"
		case f.superseded:
			name += " (outdated: moved)"
		case !strings.EqualFold(f.Name, f.Stream.Name):
			name += " (" + f.Name + ")"
		}
		names = append(names, name)
	}
	return cmp.Or(strings.Join(names, ", "), "none")
}

// cleanPaths converts paths to the form that streams use.
func cleanPaths(typed []string) (paths []string, err error) {
	for _, text := range typed {
		name := path.Clean(norm.NFC.String(text))
		if text == "" || !fs.ValidPath(name) {
			return nil, fmt.Errorf("%q is not a path within a folder, such as Letters/2024", text)
		}
		paths = append(paths, name)
	}
	return paths, nil
}

// Extract writes the files that s selects into dir, as [computer.BackupReader] describes. The result
// is valid after an error too.
func (b *Backup) Extract(ctx context.Context, s computer.BackupSelection, dir string, progress func(done, total uint64)) (e computer.Extraction, err error) {
	paths, err := cleanPaths(s.Paths)
	if err != nil {
		return e, err
	}

	e.LostIDs = b.view.DamagedPacks()
	all, err := b.selectFolders(ctx, s)
	if err != nil {
		return e, err
	}

	e.DamagedFile = b.view.DamagedFile
	whole := s.Stream == admin.StreamRef{}
	if whole {
		e.Omitted = b.view.Lacking
	}
	for _, f := range all {
		if f.locked() {
			e.Locked = append(e.Locked, f.BackupFolder)
		}
	}

	folders, total, err := withPaths(all, paths)
	if err != nil {
		return e, b.explainAbsence(err)
	}

	var done uint64
	advance := func(bytes int64) {
		done += uint64(bytes)
		progress(min(done, total), total)
	}

	names := dirNames(all)
	for _, f := range folders {
		var result computer.ExtractedFolder
		if whole {
			result, err = f.extractBelow(ctx, paths, filepath.Join(dir, names[f]), advance)
		} else {
			result, err = f.reader.Extract(ctx, paths, dir, advance)
		}

		result.Name = f.Name
		result.MovedTo = f.MovedTo
		e.Folders = append(e.Folders, result)
		if err != nil {
			return e, b.explain(err)
		}
	}

	if slices.ContainsFunc(e.Folders, func(f computer.ExtractedFolder) bool { return f.Damaged }) {
		lost, err := b.view.LostBlobs(ctx)
		e.LostIDs = append(e.LostIDs, lost...)
		return e, err
	}
	return e, nil
}

func (b *Backup) selectFolders(ctx context.Context, s computer.BackupSelection) ([]*folder, error) {
	if s.Stream != (admin.StreamRef{}) {
		f, err := b.openOne(ctx, s)
		return []*folder{f}, err
	}

	folders, err := b.openAll(ctx, s.Passphrase)
	if err == nil && len(folders) == 0 {
		err = b.explainAbsence(errors.New("the backup has no synced folders"))
	}
	return folders, err
}

// withPaths returns the folders that are not locked and may have any of paths, and the size of the
// selected files. It fails if none has one of the paths.
func withPaths(all []*folder, paths []string) (folders []*folder, size uint64, err error) {
	missing := slices.Clone(paths)
	for _, f := range all {
		switch {
		case f.locked():
			continue
		case !f.Open || len(paths) == 0:
			folders = append(folders, f)
			size += uint64(f.Bytes)
			continue
		}

		files, found, err := f.reader.List(paths)
		if err != nil {
			return nil, 0, err
		}

		missing = slices.DeleteFunc(missing, func(name string) bool { return slices.Contains(found, name) })
		if len(found) > 0 {
			folders = append(folders, f)
		}
		for _, file := range files {
			size += uint64(file.Size)
		}
	}

	if len(missing) > 0 {
		return nil, 0, fmt.Errorf("no open folder of this backup has %q; a path starts within its folder, and a deleted file needs an earlier backup", missing[0])
	}
	return folders, size, nil
}

// extractBelow writes to a directory whose name comes from the backup, so it follows no link there.
func (f *folder) extractBelow(ctx context.Context, paths []string, dir string, advance func(int64)) (computer.ExtractedFolder, error) {
	problem := f.Problem
	if info, err := os.Lstat(dir); err == nil && info.Mode().Type() != fs.ModeDir {
		problem = dir + " exists and is not a directory"
	}

	if problem != "" {
		return computer.ExtractedFolder{Dir: dir, Damaged: f.Problem != "", Failed: []computer.FileFailure{{Path: ".", Reason: problem}}}, nil
	}
	return f.reader.Extract(ctx, paths, dir, advance)
}

// dirNames gives each folder a directory name that differs from the others on every file system.
// The oldest keeps a name that several have. Locked folders count too, so that a run with another
// passphrase uses the same names.
func dirNames(folders []*folder) map[*folder]string {
	names := make(map[*folder]string)
	taken := make(map[string]bool)
	for _, f := range folders {
		base := foldersync.DirName(f.Name)
		name := base
		for n := 2; taken[cases.Fold().String(name)]; n++ {
			name = fmt.Sprintf("%s (%d)", base, n)
		}

		taken[cases.Fold().String(name)] = true
		names[f] = name
	}
	return names
}
