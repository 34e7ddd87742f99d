package access

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"hearth/internal/data/appstate"
	"hearth/relay/datafolder"
)

// RelayID returns the ID of the relay in dir, or "" if the identity file is missing.
func RelayID(dir string) (string, error) {
	key := filepath.Join(dir, datafolder.IdentityFile)
	if _, err := os.Stat(key); errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	identity, err := OpenIdentity(key)
	if err != nil {
		return "", err
	}
	return identity.RelayID(), nil
}

// acceptedID is the content of [AcceptedFile]. The checksum tells damage to that file from a changed key.
type acceptedID struct {
	ID       string `json:"id"`
	Checksum uint32 `json:"checksum"`
}

func newAcceptedID(id string) acceptedID {
	return acceptedID{ID: id, Checksum: crc32.ChecksumIEEE([]byte(id))}
}

// AcceptedID returns the relay ID that the owner has accepted for the data folder dir, or "" if
// that ID is not known.
func AcceptedID(dir string) string {
	id, _ := readAcceptedID(dir) // AdoptID logs the error
	return id
}

func readAcceptedID(dir string) (string, error) {
	var saved acceptedID
	if _, err := appstate.ReadRequired(dir, datafolder.AcceptedFile, &saved); err != nil {
		return "", err
	}
	if saved != newAcceptedID(saved.ID) {
		return "", fmt.Errorf("%s is %w: wrong checksum", filepath.Join(dir, datafolder.AcceptedFile), appstate.ErrCorrupt)
	}
	return saved.ID, nil
}

// AcceptID sets the result of [AcceptedID].
func AcceptID(dir, id string) error {
	return appstate.WriteJSON(dir, datafolder.AcceptedFile, newAcceptedID(id))
}

// AdoptID accepts id if dir has no accepted ID, as in a new or upgraded relay. It only logs
// failures, because a relay must also start on a full disk.
func AdoptID(dir, id string, log *slog.Logger) {
	accepted, err := readAcceptedID(dir)
	if err != nil {
		log.Warn("cannot tell whether the relay's identity has changed", "error", err)
	}

	unreadable := err != nil && !errors.Is(err, appstate.ErrCorrupt)
	if accepted != "" || unreadable {
		return
	}
	if err := AcceptID(dir, id); err != nil {
		log.Warn("cannot record the relay's identity", "error", err)
	}
}
