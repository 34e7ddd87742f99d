package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"

	"hearth/app/internal/config"
	"hearth/app/internal/terminal"
	"hearth/relay"
	"hearth/relay/console"
	"hearth/relay/consolehttp"
)

// attachTimeout limits the request that checks whether a relay is running.
const attachTimeout = 3 * time.Second

// Reader is the part of the console that both running and stopped relays provide.
type Reader interface {
	io.Closer
	Overview(ctx context.Context) (console.Overview, error)
	Streams(ctx context.Context, after console.StreamRef, limit int) ([]console.Stream, error)
	Stream(ctx context.Context, ref console.StreamRef) (console.Stream, error)
	Entries(ctx context.Context, ref console.StreamRef, before uint64, limit int) ([]console.Entry, error)
	Verify(ctx context.Context, only console.StreamRef, progress func(done, total uint64)) (console.Verification, error)
	Backups(ctx context.Context) (console.Backups, error)
	BackUp(ctx context.Context, folder string, progress func(done, total uint64)) (console.Backup, error)
	Keys(ctx context.Context) ([]console.Key, error)
	ListHooks(ctx context.Context) ([]console.Hook, error)
	Export(ctx context.Context, to io.Writer, streams []console.StreamRef) error
}

// OpenReader calls [Attach] with the data folder that f selects.
func OpenReader(ctx context.Context, f config.FolderFlag) (Reader, error) {
	folder, err := f.Path()
	if err != nil {
		return nil, err
	}
	r, _, err := Attach(ctx, folder)
	return r, err
}

// Attach connects to the relay running on a data folder. If the relay is stopped, Attach
// opens its data directly and run is nil.
func Attach(ctx context.Context, folder string) (r Reader, run *RunFile, err error) {
	client, run, err := AttachRunning(ctx, folder)
	if err != nil {
		return nil, nil, err
	}
	if client != nil {
		return client, run, nil
	}
	data, err := relay.OpenReadOnly(ctx, folder)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, terminal.WithHint(
			fmt.Errorf("no relay data in %s", folder),
			`start a relay with "hearth serve", or choose another data folder with --data`,
		)
	}
	if err != nil {
		return nil, nil, err
	}
	return data, nil, nil
}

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
