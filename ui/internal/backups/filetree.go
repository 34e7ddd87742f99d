package backups

import (
	"slices"
	"strings"
	"time"

	"hearth/relay/admin/computer"
)

// directoryItem is a file or a subdirectory in a backup.
type directoryItem struct {
	name     string
	isDir    bool
	files    int
	size     int64     // in bytes, with all that a directory holds
	modified time.Time // of a file
}

// listDirectory returns the items of dir, which is "." for the top. Directories come first.
func listDirectory(files []computer.BackupFile, dir string) []directoryItem {
	prefix := dir + "/"
	if dir == "." {
		prefix = ""
	}

	var directories, plain []directoryItem
	index := make(map[string]int)
	for _, f := range files {
		rest, inside := strings.CutPrefix(f.Path, prefix)
		if !inside {
			continue
		}

		name, _, nested := strings.Cut(rest, "/")
		if !nested {
			plain = append(plain, directoryItem{name: name, files: 1, size: f.Size, modified: f.Modified})
			continue
		}

		i, known := index[name]
		if !known {
			i = len(directories)
			index[name] = i
			directories = append(directories, directoryItem{name: name, isDir: true})
		}
		directories[i].files++
		directories[i].size += f.Size
	}
	return slices.Concat(directories, plain)
}
