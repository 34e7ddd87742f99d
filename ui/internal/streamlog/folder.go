package streamlog

import (
	"cmp"
	"context"
	"slices"

	"hearth/internal/admin"
	"hearth/internal/browse"
	"hearth/internal/foldername"
	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// folderProbe is the number of entries in which holdsFolder expects the first item.
const folderProbe = 16

// localFolders returns this computer's folders, or nil if none can be in the open stream's space.
func (v *View) localFolders() console.Folders {
	space := format.DefaultSpace
	if v.env.Link != nil {
		space = cmp.Or(v.env.Link.State().Space, space)
	}
	if v.stream.Space != space {
		return nil
	}
	return v.env.Folders
}

// isSyncedHere reports whether this window syncs a folder through the open stream. Blobs are no
// evidence of a folder, because apps store blobs too.
func (v *View) isSyncedHere() bool {
	folders := v.localFolders()
	return folders != nil && slices.ContainsFunc(folders.List(), func(f console.Folder) bool { return f.Stream == v.stream.Name })
}

// isSyncedByCommand reports whether "hearth sync" syncs a folder through a stream. It reads files.
func isSyncedByCommand(folders console.Folders, stream string) bool {
	manager, ok := folders.(admin.Folders)
	return ok && manager.CommandDirs()[stream] != ""
}

// holdsFolder reports whether the first item of an unlocked stream belongs to a folder.
func holdsFolder(ctx context.Context, reader *browse.Reader) (bool, error) {
	for r, err := range reader.Records(ctx, browse.Query{Limit: folderProbe}, nil) {
		if err != nil {
			return false, err
		}
		if r.State == browse.Decrypted {
			return foldername.IsEntry(r.Content), nil
		}
	}
	return false, nil
}

func (v *View) onFolderFound(id shell.StreamID) {
	v.folders[id] = true
	if v.shows(id) {
		v.note = "This stream holds a synced folder, so it stays locked. Join it under Folders to see its files and history."
		v.render()
		v.onChange()
	}
}
