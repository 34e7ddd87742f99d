package datafolder

import "hearth/internal/data/appstate"

// declinedFile lists the folders that the owner does not want the recovery file to cover. It names
// each by its directory in the blob store, which a new stream of the same name does not share.
const declinedFile = "recovery-declined.json"

// ReadDeclined returns the declined folders of the data folder dir. An unreadable file has none.
func ReadDeclined(dir string) []string {
	return appstate.ReadOptional[[]string](dir, declinedFile, nil) // the owner is asked again
}

// WriteDeclined replaces the declined folders.
func WriteDeclined(dir string, folders []string) error {
	return appstate.WriteJSON(dir, declinedFile, folders)
}
