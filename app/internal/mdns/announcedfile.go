package mdns

import (
	"fmt"
	"log/slog"

	"hearth/internal/data/appstate"
)

const announcedFileName = "announced.json"

// announcedFile stores the instance name chosen after a name conflict, so that "Home (2)"
// still refers to the same relay after both relays restart.
type announcedFile struct {
	Instance string `json:"instance"`
}

// readAnnounced returns the zero value if the file cannot be read. The relay's name may then change.
func readAnnounced(folder string, log *slog.Logger) announcedFile {
	return appstate.ReadOptional[announcedFile](folder, announcedFileName, log)
}

func (a announcedFile) write(folder string) error {
	if err := appstate.WriteJSON(folder, announcedFileName, a); err != nil {
		return fmt.Errorf("save the announced name: %w", err)
	}
	return nil
}
