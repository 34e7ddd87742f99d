package streamlog

import (
	"cmp"
	"context"
	"slices"

	"hearth/internal/data/foldername"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// folderProbe is the number of entries in which holdsFolder expects the first item.
const folderProbe = 16

// localFolders returns this computer's folders, or nil if none can be in a stream's space.
func localFolders(env *shell.Env, s admin.Stream) computer.Folders {
	space := format.DefaultSpace
	if env.Link != nil {
		space = cmp.Or(env.Link.State().Space, space)
	}
	if s.Space != space {
		return nil
	}
	return env.Folders
}

// isSyncedHere reports whether this window syncs a folder through a stream. Blobs are no
// evidence of a folder, because apps store blobs too.
func isSyncedHere(env *shell.Env, s admin.Stream) bool {
	folders := localFolders(env, s)
	return folders != nil && slices.ContainsFunc(folders.List(), func(f computer.Folder) bool { return f.Stream == s.Name })
}

// isSyncedByCommand reports whether "hearth sync" syncs a folder through a stream. It reads files.
func isSyncedByCommand(folders computer.Folders, stream string) bool {
	return folders != nil && folders.CommandDirs()[stream] != ""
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
