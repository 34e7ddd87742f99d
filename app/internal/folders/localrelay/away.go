package localrelay

import "hearth/app/internal/attach"

// Away reports whether a link runs on a data folder, and is not known to be on the home network.
func Away(data string) bool {
	run, _ := attach.ReadRunFile(data) // without the file, nothing syncs
	return run != nil && run.Link && !run.Home
}
