package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"

	"github.com/alecthomas/kong"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldermanager"
	"hearth/app/internal/link"
	"hearth/app/internal/server"
	"hearth/internal/base/version"
)

type serveCommand struct {
	config.RelayFlags
}

// Help returns the detailed help text.
func (serveCommand) Help() string {
	return `When the relay is ready, it prints "listening on URL" for each address, starting with the local one. An interrupt or termination signal stops it gracefully; a second signal stops it immediately.

Flags override the environment, which overrides settings.json.

Examples:

  hearth serve                               for apps on this computer
  hearth serve --share                       for paired devices; see "hearth pair"
  hearth serve --open                        for everyone on the network
  hearth serve --data /srv/hearth --listen 127.0.0.1:0`
}

// Run runs a relay until ctx is canceled.
func (c serveCommand) Run(ctx context.Context, command *kong.Context, out io.Writer) error {
	s, err := c.Settings(command)
	if err != nil {
		return err
	}
	logs := server.NewLogBuffer(s.Values().LogLevel.Value)
	log := logs.Logger(os.Stderr)
	s.WarnUnknownKeys(log)
	srv, err := server.Start(ctx, s, server.Options{Version: version.Current, Logger: log, Logs: logs, Problems: foldermanager.Problems})
	if err != nil {
		return attach.AlreadyRunning(s.Folder.Value, err)
	}
	if _, err := link.Load(s.Folder.Value); !errors.Is(err, link.ErrNotLinked) {
		log.Warn("serving this computer's own data, although it is paired with another relay: run hearth link to use that relay")
	}
	if err := printListening(out, srv, log.Enabled(ctx, slog.LevelWarn)); err != nil {
		return errors.Join(err, srv.Close())
	}
	select {
	case <-ctx.Done():
	case err = <-srv.Failed():
	}
	return errors.Join(err, srv.Close())
}

// printListening prints the relay's URLs, loopback first for scripts that read one line.
// It always warns of an open relay. withHint adds how to share a relay that is not shared.
func printListening(out io.Writer, srv *server.Server, withHint bool) error {
	run := srv.State()
	switch {
	case run.Open:
		fmt.Fprintln(os.Stderr, "hearth: OPEN TO THE NETWORK: anyone on it can read and write every stream without a key")
	case !run.Shared && withHint:
		fmt.Fprintln(os.Stderr, `hearth: the relay is not shared, so other devices cannot find it: start it with --share, then run "hearth pair"`)
	}

	if _, err := fmt.Fprintf(out, "listening on %s\n", run.URL); err != nil {
		return err
	}
	for _, url := range run.URLs {
		if url == run.URL {
			continue
		}
		if _, err := fmt.Fprintf(out, "listening on %s\n", url); err != nil {
			return err
		}
	}
	return nil
}
