package main

import (
	"context"
	"io"
	"os"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

type mcpCommand struct {
	flags_
}

// Help returns the detailed help text.
func (mcpCommand) Help() string {
	return `Speaks the Model Context Protocol on standard input and output and forwards requests to the local relay as its owner. Configure your MCP client to run the command "hearth" with the argument "mcp".

If the relay restarts, the next call reconnects.

Clients that support HTTP can connect directly to /mcp on the relay.`
}

// Run serves the agent until it disconnects or ctx is canceled.
func (c mcpCommand) Run(ctx context.Context, out io.Writer) error {
	relay, err := c.connect(ctx)
	if err != nil {
		return err
	}
	defer relay.close()
	b := newProxy(relay)
	defer b.close()
	err = b.server.Run(ctx, &mcp.IOTransport{Reader: os.Stdin, Writer: nopCloser{out}})
	if ctx.Err() != nil {
		return nil // interrupted
	}
	return err
}

// nopCloser adds a no-op Close to a writer.
type nopCloser struct{ io.Writer }

func (nopCloser) Close() error { return nil }
