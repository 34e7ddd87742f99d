package remote

import (
	"context"
	"time"

	"hearth/relay/consolehttp"
)

// attachTimeout limits the request that checks whether a relay is running.
const attachTimeout = 3 * time.Second

// AttachRunning returns a client for the relay on a data folder, or nil if the relay is
// stopped. It detects a stale run file: a process that has taken over the port rejects
// the token. It returns a [*LinkedError] if a link runs on the folder.
func AttachRunning(ctx context.Context, folder string) (*consolehttp.Client, *RunFile, error) {
	run, err := ReadRunFile(folder)
	if err != nil || run == nil {
		return nil, nil, err
	}
	if run.Link {
		return nil, nil, checkLink(ctx, run)
	}
	client := consolehttp.NewClient(consolehttp.At(run.URL, run.Token))
	probe, cancel := context.WithTimeout(ctx, attachTimeout)
	defer cancel()
	if _, err := client.Overview(probe); err != nil {
		return nil, nil, client.Close()
	}
	return client, run, nil
}
