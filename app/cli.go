package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/alecthomas/kong"

	"hearth/app/internal/config"
	"hearth/app/internal/eventscmd"
	"hearth/app/internal/rulescmd"
	"hearth/app/internal/synccmd"
	"hearth/app/internal/terminal"
)

// Exit codes.
const (
	exitOK    = 0
	exitError = 1 // the command failed
	exitUsage = 2 // invalid arguments
)

const description = `Hearth is a home relay that apps on your devices sync through.

Without a command, Hearth runs the relay and opens its window. On a computer without a display, use "hearth serve".

Settings are taken from flags, then the environment, then settings.json in the data folder, then the defaults.

Examples:

  hearth                  run the relay with its window
  hearth serve            run the relay for this computer only
  hearth serve --share    run the relay for paired devices on the network
  hearth serve --open     run the relay for everyone on the network
  hearth pair             show a code that connects another device
  hearth sync ~/Notes     sync a folder with your other computers
  hearth streams notes    show the stream "notes"
  hearth find             list relays on the network`

// commandLine is the command-line grammar, with one field per command.
type commandLine struct {
	Window    windowCommand      `cmd:"" default:"withargs" help:"Run the relay and open its window (default)."`
	Serve     serveCommand       `cmd:"" help:"Run the relay without a window."`
	Sync      synccmd.Sync       `cmd:"" help:"Keep a folder equal on several computers."`
	History   synccmd.History    `cmd:"" help:"List or restore the versions of a synced file."`
	Cleanup   synccmd.Cleanup    `cmd:"" help:"Free up the space of a synced folder's earlier versions."`
	Streams   streamsCommand     `cmd:"" help:"List the streams, or the entries of one."`
	Publish   eventscmd.Publish  `cmd:"" help:"Publish events to a stream."`
	Follow    eventscmd.Follow   `cmd:"" help:"Print the events of a stream as they arrive."`
	Types     eventscmd.Types    `cmd:"" help:"Manage event type schemas."`
	Hooks     hooksCommand       `cmd:"" help:"Manage incoming webhooks."`
	Rules     rulescmd.Rules     `cmd:"" help:"Manage automation rules."`
	Runs      rulescmd.Runs      `cmd:"" help:"Manage automation runs."`
	Schedules rulescmd.Schedules `cmd:"" help:"Manage schedules."`
	Alerts    alertsCommand      `cmd:"" help:"List or dismiss alerts."`
	Channels  channelsCommand    `cmd:"" help:"Manage the channels that send alerts to phones."`
	Secrets   secretsCommand     `cmd:"" help:"Manage the secrets that rules may send."`
	Allowlist allowlistCommand   `cmd:"" help:"Manage the private addresses that rules may call."`
	MCP       mcpCommand         `cmd:"" name:"mcp" help:"Serve an agent over stdio with the Model Context Protocol."`
	Keys      keysCommand        `cmd:"" help:"Manage access keys."`
	Status    statusCommand      `cmd:"" help:"Show the relay's status."`
	Verify    verifyCommand      `cmd:"" help:"Verify the integrity of stored data."`
	Backup    backupCommand      `cmd:"" help:"Create or schedule backups."`
	Restore   restoreCommand     `cmd:"" help:"Restore a backup."`
	Recovery  recoveryCommand    `cmd:"" help:"Create the recovery file, or show what it covers."`
	Takeover  takeoverCommand    `cmd:"" help:"Take over the buckets of a restored or copied relay."`
	Erase     eraseCommand       `cmd:"" help:"Erase a stream and free its space."`
	Export    exportCommand      `cmd:"" help:"Export streams to a self-verifying file."`
	Import    importCommand      `cmd:"" help:"Import streams from an exported file."`
	Pair      pairCommand        `cmd:"" help:"Show a code that connects another device."`
	CA        caCommand          `cmd:"" name:"ca" help:"Print the certificate of the relay's local CA."`
	Link      linkCommand        `cmd:"" help:"Use another computer's relay on localhost."`
	Find      findCommand        `cmd:"" help:"Find relays on the network."`
	Version   versionCommand     `cmd:"" help:"Print the version."`
}

// run executes the command line and returns the exit code.
func run(args []string, out, errs io.Writer) int {
	exited := false
	parser, err := kong.New(&commandLine{}, append(config.ParserOptions(errs),
		kong.Name("hearth"),
		kong.Description(description),
		kong.Writers(out, errs),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true}),
		kong.Exit(func(int) { exited = true }), // called only for --help; Parse then continues
		kong.BindTo(out, (*io.Writer)(nil)),
		kong.Vars{"port": fmt.Sprint(config.DefaultPort), "folder": config.DefaultFolder(), "suffix": archiveSuffix},
	)...)
	if err != nil {
		terminal.PrintError(errs, err)
		return exitError
	}
	command, err := parser.Parse(args)
	if exited {
		return exitOK
	}
	if err != nil {
		terminal.PrintError(errs, terminal.WithHint(err, `run "hearth --help" for usage`))
		return exitUsage
	}

	// The first signal starts a graceful shutdown and resets all handlers, including the
	// GUI toolkit's, so that a second signal kills the process.
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // respect nohup
		signals = append(signals, syscall.SIGHUP) // the terminal or session closed
	}
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	defer stop()
	// SIGHUP stays handled, because an exiting shell and its terminal each send one.
	context.AfterFunc(ctx, func() { signal.Reset(os.Interrupt, syscall.SIGTERM) })

	command.BindTo(ctx, (*context.Context)(nil))
	err = runAsOwner(command)
	_, printed := errors.AsType[*terminal.PrintedError](err)
	switch {
	case err == nil:
		return exitOK
	case printed:
		return exitError
	case ctx.Err() != nil && errors.Is(err, context.Canceled):
		return exitError // interrupted; no message needed
	default:
		terminal.PrintError(errs, err)
		return exitError
	}
}
