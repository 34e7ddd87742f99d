// Package localrelay connects a synced folder to the relay or link on this computer.
package localrelay

import (
	"cmp"
	"context"
	"fmt"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/link"
	"hearth/internal/connect/netkit"
	"hearth/internal/data/appstate"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

// defaultURL is the address of the zero [client.Relay].
var defaultURL = fmt.Sprintf("http://127.0.0.1:%d", netkit.RelayPort)

// RelayFile is the file in the state directory that holds the [client.Relay] that the flags of "hearth sync" have chosen.
const RelayFile = "relay.json"

// LocalRelay returns an [foldersync.Options.Relay] for the relay or link that runs on a data folder.
// It pins the first relay in the existing directory state, and returns [ErrOtherRelay] for any other.
func LocalRelay(data, state string) func() (client.Relay, error) {
	return func() (client.Relay, error) { return pinnedRelay(data, state, pinOwn) }
}

// pinnedRelay checks the relay or link that runs on a data folder against the pin in state. A relay has the pin relayPin.
func pinnedRelay(data, state, relayPin string) (client.Relay, error) {
	relay, upstream, err := runningRelay(data)
	if err != nil {
		return client.Relay{}, err
	}
	return relay, checkPin(state, cmp.Or(upstream, relayPin), relay)
}

// runningRelay returns the relay or link that runs on a data folder, and its [attach.RunFile.Upstream].
func runningRelay(data string) (relay client.Relay, upstream string, err error) {
	run, err := attach.ReadRunFile(data)
	if err != nil {
		return client.Relay{}, "", err
	}
	if run == nil {
		stopped := cmp.Or(attach.RefuseLeftover(data), fmt.Errorf("no relay or link is running on %s", data))
		return client.Relay{}, "", fmt.Errorf("%w: %w", client.ErrUnavailable, stopped)
	}
	return client.Relay{URL: run.URL, AccessKey: run.Token}, run.Upstream, nil
}

// FindRelay returns an [foldersync.Options.Relay] for the chosen URL, else for the relay or link of
// [RelayFolder], else for the default port. It never falls back from a stopped relay to another one.
// Without a chosen URL, it pins the relay as [LocalRelay] does.
func FindRelay(chosen client.Relay, data, state string) func() (client.Relay, error) {
	folder := RelayFolder(data)
	switch {
	case chosen.URL != "":
		return func() (client.Relay, error) { return chosen, nil }
	case !config.HasRunRelay(folder):
		return func() (client.Relay, error) { return chosen, checkPortPin(state, chosen.AccessKey) }
	}

	relayPin := pinOwn
	if folder != data {
		relayPin = pinDefaultFolder
	}
	return func() (client.Relay, error) {
		relay, err := pinnedRelay(folder, state, relayPin)
		relay.AccessKey = cmp.Or(chosen.AccessKey, relay.AccessKey)
		return relay, err
	}
}

// DescribeRelay returns a sentence that names the relay of [FindRelay], or "" for the data folder's own relay or link.
func DescribeRelay(chosen client.Relay, data string) string {
	switch folder := RelayFolder(data); {
	case chosen.URL != "":
		return "Using the relay at " + chosen.URL + "."
	case folder != data:
		return "Using the relay of the data folder " + folder + ", because no relay has run on " + data + "."
	case !config.HasRunRelay(data):
		return "Using the relay at " + defaultURL + ", because no relay has run on " + data + "."
	}
	return ""
}

// UsesToken reports whether [FindRelay] gives a folder the token of a running relay or link.
func UsesToken(data, state string) bool {
	chosen := appstate.ReadOptional[client.Relay](state, RelayFile, nil) // a sync reports the error
	return chosen.URL == "" && chosen.AccessKey == "" && config.HasRunRelay(RelayFolder(data))
}

// RelayFolder returns data, unless it holds no relay or link, and one has run on the default data folder.
func RelayFolder(data string) string {
	hasRelay := config.HasRunRelay(data) || config.HasDatabase(data) || config.HasLink(data) // a copy may lack the lock file
	if !hasRelay && config.HasRunRelay(config.DefaultFolder()) {
		return config.DefaultFolder()
	}
	return data
}

// Coverage calls [foldersync.Coverage] with the relays of this computer.
func Coverage(ctx context.Context, data string) (computer.Coverage, error) {
	return foldersync.Coverage(ctx, data, finder{data})
}

// ChooseRecoveryKey calls [foldersync.ChooseRecoveryKey] with the relays of this computer.
func ChooseRecoveryKey(ctx context.Context, data, publicKey string) (computer.Coverage, error) {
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
// its settings, or that the linked relay has for this device.
func DeviceName(data string) func() string {
	return func() string {
		run, _ := attach.ReadRunFile(data) // only a label
		if run != nil && !run.Link {
			return run.Name
		}
		credentials, _ := link.Load(data)
		return credentials.Name
	}
}
