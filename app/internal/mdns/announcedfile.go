package mdns

import (
	"errors"
	"fmt"
	"io/fs"

	"hearth/app/internal/appstate"
)

const announcedFileName = "announced.json"

// announcedFile stores the instance name chosen after a name conflict, so that "Home (2)"
// still refers to the same relay after both relays restart.
type announcedFile struct {
	Instance string `json:"instance"`
}

// readAnnounced returns the zero value if the file does not exist.
func readAnnounced(folder string) (announcedFile, error) {
	var a announcedFile
	err := appstate.ReadJSON(folder, announcedFileName, &a)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return announcedFile{}, fmt.Errorf("read the announced name: %w", err)
	}
	return a, nil
}

func (a announcedFile) write(folder string) error {
	if err := appstate.WriteJSON(folder, announcedFileName, a); err != nil {
		return fmt.Errorf("save the announced name: %w", err)
	}
	return nil
}
