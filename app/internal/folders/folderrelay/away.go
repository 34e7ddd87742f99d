package folderrelay

import "hearth/app/internal/remote"

// Away reports whether a link runs on a data folder, and is not known to be on the home network.
func Away(data string) bool {
	run, _ := remote.ReadRunFile(data) // without the file, nothing syncs
	return run != nil && run.Link && !run.Home
}
