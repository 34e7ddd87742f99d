package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"reflect"
	"strings"

	"github.com/alecthomas/kong"

	"hearth/app/internal/commands/backupcmd"
	"hearth/app/internal/commands/devicescmd"
	"hearth/app/internal/commands/eventscmd"
	"hearth/app/internal/commands/rulescmd"
	"hearth/app/internal/commands/statuscmd"
	"hearth/app/internal/commands/synccmd"
	"hearth/app/internal/config"
	"hearth/app/internal/terminal"
)

// Exit codes.
const (
	exitOK    = 0
	exitError = 1 // the command failed
	exitUsage = 2 // invalid arguments

	// exitSignal plus the number of a signal means that the program must end by that signal.
	exitSignal = 128
)

// commandLine is the command-line grammar, with one field per command. A heading tag starts
// a group on the first help page, and a page tag names the command's page in the manual.
type commandLine struct {
	Window   windowCommand      `cmd:"" heading:"Relay and devices" default:"withargs" page:"relay/window" help:"${window}"`
	Serve    serveCommand       `cmd:"" page:"relay/server" help:"Run the relay without a window."`
	Status   statuscmd.Status   `cmd:"" page:"relay/monitoring" help:"Show the relay's status."`
	Refusals statuscmd.Refusals `cmd:"" page:"relay/refusals" help:"Show why the relay has turned devices and apps away."`
	Pair     devicescmd.Pair    `cmd:"" page:"relay/devices" help:"Show a code that connects another device."`
	Link     devicescmd.Link    `cmd:"" page:"relay/devices" help:"Connect this computer to a relay on another computer."`
	Find     devicescmd.Find    `cmd:"" page:"relay/devices" help:"Find relays on the network."`
	Keys     devicescmd.Keys    `cmd:"" page:"reference/access" help:"Manage access keys."`
	CA       devicescmd.CA      `cmd:"" name:"ca" page:"reference/network" help:"Print the certificate of the relay's local CA."`
	Version  versionCommand     `cmd:"" page:"upgrading" help:"Print the version."`

	Streams statuscmd.Streams `cmd:"" heading:"Streams for apps" page:"apps/command-line" help:"List the streams, or the entries of one."`
	Append  eventscmd.Append  `cmd:"" page:"apps/command-line" help:"Append entries to a stream."`
	Read    eventscmd.Read    `cmd:"" page:"apps/command-line" help:"Print or search the entries or events of a stream."`
	Publish eventscmd.Publish `cmd:"" page:"protocol/events" help:"Publish events to a stream."`
	Follow  eventscmd.Follow  `cmd:"" page:"protocol/events" help:"Print the events of a stream as they arrive."`
	Types   eventscmd.Types   `cmd:"" page:"protocol/events" help:"Manage event type schemas."`
	Export  backupcmd.Export  `cmd:"" page:"relay/moving" help:"Export streams to a self-verifying file."`
	Import  backupcmd.Import  `cmd:"" page:"relay/moving" help:"Import streams from an exported file."`
	Erase   backupcmd.Erase   `cmd:"" page:"folders/free-space" help:"Erase a stream and free its space."`
	MCP     mcpCommand        `cmd:"" name:"mcp" page:"apps/mcp" help:"Serve an agent over stdio with the Model Context Protocol."`

	Alerts    statuscmd.Alerts   `cmd:"" heading:"Alerts and automations" page:"automations/alerts" help:"List or dismiss alerts."`
	Channels  rulescmd.Channels  `cmd:"" page:"automations/alerts" help:"Manage the channels that send alerts to phones."`
	Jobs      rulescmd.Jobs      `cmd:"" page:"automations/recipes" help:"Get alerts when a cron job fails or does not run."`
	Hooks     rulescmd.Hooks     `cmd:"" page:"automations/webhooks" help:"Manage incoming webhooks."`
	Rules     rulescmd.Rules     `cmd:"" page:"automations/first-rule" help:"Manage automation rules."`
	Runs      rulescmd.Runs      `cmd:"" page:"reference/runs" help:"Manage automation runs."`
	Schedules rulescmd.Schedules `cmd:"" page:"reference/rules" help:"Manage schedules."`
	Secrets   rulescmd.Secrets   `cmd:"" page:"automations/webhooks" help:"Manage the secrets that rules may send."`
	Allowlist rulescmd.Allowlist `cmd:"" page:"automations/webhooks" help:"Manage the private addresses that rules may call."`

	Sync    synccmd.Sync      `cmd:"" heading:"Folders" page:"folders/sync" help:"Keep a folder equal on several computers."`
	History synccmd.History   `cmd:"" page:"folders/history" help:"List or restore the versions of a synced file."`
	Cleanup synccmd.Cleanup   `cmd:"" page:"folders/free-space" help:"Free up the space of a synced folder's earlier versions."`
	Phones  devicescmd.Phones `cmd:"" page:"folders/phones" help:"Let phones browse and upload to synced folders."`

	Backup   backupcmd.Backup   `cmd:"" heading:"Backups" page:"backups/back-up" help:"Create or schedule backups."`
	Restore  backupcmd.Restore  `cmd:"" page:"backups/restore" help:"Restore a backup."`
	Recovery backupcmd.Recovery `cmd:"" page:"backups/recovery-file" help:"Create the recovery file, or show what it covers."`
	Verify   backupcmd.Verify   `cmd:"" page:"backups/repair" help:"Verify the integrity of stored data."`
	Takeover backupcmd.Takeover `cmd:"" page:"reference/backups" help:"Let a restored or copied relay continue its backups and rules."`
}

// grammarFor returns a pointer to the grammar that args need. If the first argument names a command,
// the grammar has only that field of [commandLine], because kong is slow to build all commands.
func grammarFor(args []string) any {
	if len(args) == 0 {
		return &commandLine{}
	}

	for field := range reflect.TypeFor[commandLine]().Fields() {
		if strings.ToLower(field.Name) == args[0] {
			grammar := reflect.StructOf([]reflect.StructField{field})
			return reflect.New(grammar).Interface()
		}
	}
	return &commandLine{}
}

// newParser returns the parser of a grammar. It calls exit only for --help, and then continues.
func newParser(grammar any, out, errs io.Writer, exit func(int)) (*kong.Kong, error) {
	return kong.New(grammar, append(config.ParserOptions(errs),
		kong.Name("hearth"),
		kong.Help(printHelp),
		kong.Writers(out, errs),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true}),
		kong.Exit(exit),
		kong.BindTo(out, (*io.Writer)(nil)),
		kong.Vars{"port": fmt.Sprint(config.DefaultPort), "folder": config.DefaultFolder(), "suffix": backupcmd.ArchiveSuffix, "window": windowSummary},
	)...)
}

// run executes the command line and returns the exit code.
func run(args []string, out, errs io.Writer) int {
	args = expandAlias(args)

	exited := false
	parser, err := newParser(grammarFor(args), out, errs, func(int) { exited = true })
	if err != nil {
		terminal.PrintError(errs, err)
		return exitError
	}

	if len(args) > 0 && args[0] == completeCommand {
		printCompletion(out, parser.Model.Node, args[1:])
		return exitOK
	}

	command, err := parser.Parse(args)
	if exited {
		return exitOK
	}
	if err != nil {
		terminal.PrintError(errs, explainUsage(parser, args, err))
		return exitUsage
	}

	ctx, stop := notifyContext()
	defer stop()

	command.BindTo(ctx, (*context.Context)(nil))
	err = runAsOwner(ctx, command)
	_, printed := errors.AsType[*terminal.PrintedError](err)
	switch {
	case err == nil:
		return exitOK
	case errors.Is(err, terminal.ErrInterrupted):
		terminal.PrintError(errs, err)
		return interruptCode(ctx)
	case printed:
		return exitError
	case ctx.Err() != nil && errors.Is(err, context.Canceled):
		return exitError // interrupted; no message needed
	default:
		terminal.PrintError(errs, err)
		return exitError
	}
}
