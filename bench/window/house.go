package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"hearth/relay/relaytest/housetest"
)

// houseDays gives the stream mqtt a million events.
const houseDays = 59

// viewsFile is a views.json that starts on Overview. It takes the identity and the view of mqtt.
const viewsFile = `{"screen":"Overview","streams":[{"space":"default","name":"mqtt","identity":%q,%s}]}`

// houseFolder returns a data folder with a house, which it stores at the first call. The window
// selects mqtt there, because that stream is the first.
func (b *bench) houseFolder(ctx context.Context) (string, error) {
	if b.houseDataFolder != "" {
		return b.houseDataFolder, nil
	}

	b.houseDataFolder = b.newFolder()
	house := housetest.House{End: time.Now(), Span: houseDays * housetest.Day}
	return b.houseDataFolder, house.Store(ctx, b.houseDataFolder)
}

// keepView replaces the views of a data folder. The view of mqtt gets the given JSON members.
func (b *bench) keepView(ctx context.Context, folder, members string) error {
	out, err := exec.CommandContext(ctx, b.program, "streams", "--json", "--data", folder).Output()
	if err != nil {
		return fmt.Errorf("list the streams: %w", err)
	}

	var streams []struct{ Name, Identity string }
	if err := json.Unmarshal(out, &streams); err != nil {
		return fmt.Errorf("list the streams: %w", err)
	}

	for _, s := range streams {
		if s.Name == housetest.MQTT {
			return os.WriteFile(filepath.Join(folder, "views.json"), fmt.Appendf(nil, viewsFile, s.Identity, members), 0o600)
		}
	}
	return errors.New("the house has no stream mqtt")
}
