package main

import (
	"context"
	"io"
	"os"

	"hearth/app/internal/commands/mcpproxy"
	"hearth/app/internal/remote"
)

type mcpCommand struct {
	remote.Flags
}

// Help returns the detailed help text.
func (mcpCommand) Help() string {
	return `Speaks the Model Context Protocol on standard input and output and forwards requests to the local relay as its owner. Configure your MCP client to run the command "hearth" with the argument "mcp".

It can start before the relay. If the relay restarts, the next call reconnects. Clients that support HTTP can connect directly to /mcp on the relay.`
}

// Run serves the agent until it disconnects or ctx is canceled.
func (c mcpCommand) Run(ctx context.Context, out io.Writer) error {
	folder, err := c.Path()
	if err != nil {
		return err
	}
	relay := c.NewClient(folder)
	defer relay.Close()
	err = mcpproxy.Serve(ctx, relay, version, os.Stdin, out)
	if ctx.Err() != nil {
		return nil // interrupted
	}
	return err
}
