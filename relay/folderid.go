package relay

import "hearth/relay/datafolder"

// FolderID identifies an existing data folder. It changes when the folder is copied, moved or
// restored elsewhere. The relay may be running or stopped.
func FolderID(dir string) (string, error) { return datafolder.FolderID(dir) }
