package foldersync

import (
	"fmt"

	"hearth/app/internal/remote"
	"hearth/relay/client"
)

// LocalRelay returns an [Options.Relay] for the relay or link that runs on a data folder.
func LocalRelay(data string) func() (client.Relay, error) {
	return func() (client.Relay, error) {
		run, err := remote.ReadRunFile(data)
		if err != nil {
			return client.Relay{}, err
		}
		if run == nil {
			return client.Relay{}, fmt.Errorf("%w: no relay or link is running on %s", client.ErrUnavailable, data)
		}
		return client.Relay{URL: run.URL, AccessKey: run.Token}, nil
	}
}
