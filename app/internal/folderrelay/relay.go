// Package folderrelay connects a synced folder to the relay or link that runs on this computer,
// also with the owner's rights for a clean-up or a backup.
package folderrelay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"hearth/app/internal/config"
	"hearth/app/internal/foldersync"
	"hearth/app/internal/link"
	"hearth/app/internal/remote"
	"hearth/internal/admin"
	"hearth/internal/appstate"
	"hearth/relay/client"
	"hearth/relay/durable"
)

// pinFile, in the state directory, holds the [remote.RunFile.Upstream] of the folder's relay.
const pinFile = "upstream"

// RelayFile is the file in the state directory that holds the [client.Relay] that the flags of "hearth sync" have chosen.
const RelayFile = "relay.json"

// ErrOtherRelay means that a link has started, ended or changed since the last sync.
var ErrOtherRelay = errors.New("this computer now uses a different relay than the folder, or other data on it")

// LocalRelay returns an [foldersync.Options.Relay] for the relay or link that runs on a data folder.
// It pins the first relay in the existing directory state, and returns [ErrOtherRelay] for
// any other, which would look wiped and receive the whole folder. A pass cannot cross over
// either, because the token changes with the relay.
func LocalRelay(data, state string) func() (client.Relay, error) {
	return func() (client.Relay, error) {
		relay, upstream, err := runningRelay(data)
		if err != nil {
			return client.Relay{}, err
		}
		file := filepath.Join(state, pinFile)
		pinned, err := durable.ReadFile(file)
		if errors.Is(err, fs.ErrNotExist) {
			err = durable.WriteFile(file, []byte(upstream))
		} else if err == nil && string(pinned) != upstream {
			err = ErrOtherRelay
		}
		return relay, err
	}
}

// runningRelay returns the relay or link that runs on a data folder, and its [remote.RunFile.Upstream].
func runningRelay(data string) (relay client.Relay, upstream string, err error) {
	run, err := remote.ReadRunFile(data)
	if err != nil {
		return client.Relay{}, "", err
	}
	if run == nil {
		return client.Relay{}, "", fmt.Errorf("%w: no relay or link is running on %s", client.ErrUnavailable, data)
	}
	return client.Relay{URL: run.URL, AccessKey: run.Token}, run.Upstream, nil
}

// FindRelay returns an [foldersync.Options.Relay] for the chosen URL, else for the relay or link of
// [RelayFolder], else for the default port. It never falls back from a stopped relay to another one.
func FindRelay(chosen client.Relay, data, state string) func() (client.Relay, error) {
	folder := RelayFolder(data)
	if chosen.URL != "" || !config.HasRunRelay(folder) {
		return func() (client.Relay, error) { return chosen, nil }
	}
	return func() (client.Relay, error) {
		relay, err := LocalRelay(folder, state)()
		relay.AccessKey = cmp.Or(chosen.AccessKey, relay.AccessKey)
		return relay, err
	}
}

// UsesToken reports whether [FindRelay] gives a folder the token of a running relay or link.
func UsesToken(data, state string) bool {
	chosen := appstate.ReadOptional[client.Relay](state, RelayFile, nil) // a sync reports the error
	return chosen.URL == "" && chosen.AccessKey == "" && config.HasRunRelay(RelayFolder(data))
}

// RelayFolder returns data, unless a relay or link has run only on the default data folder.
func RelayFolder(data string) string {
	if !config.HasRunRelay(data) && config.HasRunRelay(config.DefaultFolder()) {
		return config.DefaultFolder()
	}
	return data
}

// Coverage calls [foldersync.Coverage] with the relays of this computer.
func Coverage(ctx context.Context, data string) (admin.Coverage, error) {
	return foldersync.Coverage(ctx, data, finder{data})
}

// ChooseRecoveryKey calls [foldersync.ChooseRecoveryKey] with the relays of this computer.
func ChooseRecoveryKey(ctx context.Context, data, publicKey string) (admin.Coverage, error) {
	return foldersync.ChooseRecoveryKey(ctx, data, finder{data}, publicKey)
}

// finder implements [foldersync.RelayFinder] for a data folder.
type finder struct{ data string }

func (f finder) Running() (client.Relay, error) {
	relay, _, err := runningRelay(RelayFolder(f.data))
	return relay, err
}

func (f finder) ForFolder(state string) (client.Relay, error) {
	var chosen client.Relay
	found, err := appstate.ReadRequired(state, RelayFile, &chosen)
	if err != nil {
		return client.Relay{}, err
	}
	if !found { // only the window has synced it
		return LocalRelay(f.data, state)()
	}
	return FindRelay(chosen, f.data, state)()
}

// DeviceName returns an [foldersync.Options.Computer] for the name that the relay on a data folder has in
// its settings, without [config.NamePrefix], or that the linked relay has for this device.
func DeviceName(data string) func() string {
	return func() string {
		run, _ := remote.ReadRunFile(data) // only a label
		if run != nil && !run.Link {
			return strings.TrimPrefix(run.Name, config.NamePrefix)
		}
		credentials, _ := link.Load(data)
		return credentials.Name
	}
}

// UnpinRelay lets [LocalRelay] accept the next relay that it finds.
func UnpinRelay(state string) error { return appstate.Remove(filepath.Join(state, pinFile)) }

// RepinToLocal makes [LocalRelay] accept the data folder's own relay for the folders that are
// pinned to upstream. Call it after that relay was restored there.
func RepinToLocal(data, upstream string) error {
	folders, err := foldersync.List(data)
	for _, f := range folders {
		file := filepath.Join(f.StateDir(), pinFile)
		pinned, _ := durable.ReadFile(file) // LocalRelay reports the error
		if string(pinned) == upstream {
			err = errors.Join(err, durable.WriteFile(file, nil))
		}
	}
	return err
}
