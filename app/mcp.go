package main

import (
	"context"
	"io"
	"os"

	"hearth/app/internal/attach"
	"hearth/app/internal/commands/mcpproxy"
	"hearth/internal/base/version"
)

type mcpCommand struct {
	attach.Flags
	EditRules bool `help:"Let the agent change rules and schedules, and see the parameters of webhooks and programs."`
}

// Help returns the detailed help text.
func (mcpCommand) Help() string {
	return `Speaks the Model Context Protocol on standard input and output and forwards requests to the local relay. Configure your MCP client to run the command "hearth" with the argument "mcp". It can start before the relay, and reconnects after a restart.

The agent can read and publish events, inspect rules and manage runs. With --edit-rules, it can also install a rule that sends your events and stored secrets to any server. Events can contain text that misleads an agent, so check each such call.`
}

// Run serves the agent until it disconnects or ctx is canceled.
func (c mcpCommand) Run(ctx context.Context, out io.Writer) error {
	folder, err := c.Path()
	if err != nil {
		return err
	}
	relay := c.NewClient(folder)
	defer relay.Close()
	err = mcpproxy.Serve(ctx, relay, mcpproxy.Options{Version: version.Current, EditRules: c.EditRules}, os.Stdin, out)
	if ctx.Err() != nil {
		return nil // interrupted
	}
	return err
}
