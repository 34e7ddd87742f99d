package datadir

import (
	"encoding/json"
	"path/filepath"

	"hearth/relay/durable"
)

// declinedFile lists the folders that the owner does not want the recovery file to cover. It names
// each by its directory in the blob store, which a new stream of the same name does not share.
const declinedFile = "recovery-declined.json"

// ReadDeclined returns the declined folders of the data folder dir. An unreadable file has none.
func ReadDeclined(dir string) (folders []string) {
	data, _ := durable.ReadFile(filepath.Join(dir, declinedFile))
	_ = json.Unmarshal(data, &folders) // the owner is asked again
	return folders
}

// WriteDeclined replaces the declined folders.
func WriteDeclined(dir string, folders []string) error {
	data, err := json.Marshal(folders)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, declinedFile), append(data, '\n'))
}
