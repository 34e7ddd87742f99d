package foldersync

import (
	"context"
	"crypto/sha256"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
	"hearth/relay/client"
)

// Files in the data folder. They are separate, so that a sync that learns of a loss cannot undo a choice.
const (
	chosenFile = "recovery-key.txt"   // the public key that the user created or chose on this computer
	lostFile   = "recovery-lost.json" // the hashes of the public keys whose files were reported lost
)

// maxLost is the number of lost recovery files that are remembered. The oldest are dropped.
const maxLost = 64

var errLostFile = errors.New("the recovery file was reported lost, so it covers no more folders; create a new recovery file")

// ChosenKey returns the public key that the user created or chose on the computer of a data
// folder, or "".
func ChosenKey(data string) (string, error) {
	text, err := durable.ReadFile(filepath.Join(data, chosenFile))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}

	key := strings.TrimSpace(string(text))
	if err == nil && strings.Trim(key, "\x00") == "" {
		return "", cause.New(filepath.Join(data, chosenFile)+" has been emptied", `delete it, and choose the recovery file again in Folders or with "hearth recovery add FILE"`)
	}
	return key, err
}

// choose stores the user's choice.
func choose(data, publicKey string) error {
	lost, err := lostKeys(data)
	if err != nil {
		return err
	}
	if slices.Contains(lost, keyHash(publicKey)) {
		return errLostFile
	}

	if err := durable.MakeFolder(data); err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(data, chosenFile), []byte(publicKey+"\n"))
}

func keyHash(publicKey string) hash { return sha256.Sum256([]byte(publicKey)) }

func lostKeys(data string) (lost []hash, err error) {
	if _, err := appstate.ReadRequired(data, lostFile, &lost); err != nil {
		return nil, err
	}
	return lost, nil
}

// addLost remembers more lost keys, and returns all of them.
func addLost(data string, more []hash) ([]hash, error) {
	lost, err := lostKeys(data)
	if err != nil {
		return nil, err
	}

	known := len(lost)
	for _, h := range more[max(0, len(more)-maxLost):] {
		if !slices.Contains(lost, h) {
			lost = append(lost, h)
		}
	}
	if len(lost) == known {
		return lost, nil
	}

	lost = lost[max(0, len(lost)-maxLost):]
	return lost, appstate.WriteJSON(data, lostFile, lost)
}

// ReportRecoveryFileLost records that a stranger may have the relay's current recovery file, and the
// one that was chosen on this computer. The computer never wraps to them again. Its later moves
// pass the report on to the folder's other computers, so call it before [Folder.Move].
func ReportRecoveryFileLost(ctx context.Context, data string, relay client.Relay) error {
	chosen, err := ChosenKey(data)
	if err != nil {
		return err
	}

	recipient, err := relayRecipient(ctx, relay)
	if err != nil {
		return err
	}

	var lost []hash
	for _, key := range []string{chosen, recipient} {
		if key != "" {
			lost = append(lost, keyHash(key))
		}
	}
	_, err = addLost(data, lost)
	return err
}
