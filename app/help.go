package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/alecthomas/kong"

	"hearth/internal/manual"
)

const helpIntro = `Usage: hearth <command> [flags]

Hearth is a home relay. Devices find it on the LAN, and apps sync through its
ordered, hash-chained streams. It also runs automations and syncs folders.
`

const helpEnd = `
Examples:
  hearth serve --share                             run the relay for the LAN
  hearth sync ~/Notes                              sync a folder with the relay
  hearth backup /mnt/usb --every 1d --incremental  back up the relay every day

Flags override the environment, which overrides settings.json.
Run "hearth help <command>" for its subcommands, flags and examples.
`

const noManual = "not installed. Its pages are in the folder docs of Hearth's source."

// printHelp prints the help of the selected command, or else the first page.
func printHelp(options kong.HelpOptions, ctx *kong.Context) error {
	if ctx.Selected() != nil {
		return kong.DefaultHelpPrinter(options, ctx)
	}

	var page strings.Builder
	page.WriteString(helpIntro)
	for _, command := range ctx.Model.Children {
		if command.Tag.Has("heading") {
			fmt.Fprintf(&page, "\n%s:\n", command.Tag.Get("heading"))
		}
		fmt.Fprintf(&page, "  %-11s %s\n", command.Name, command.Help)
	}
	page.WriteString(helpEnd)
	fmt.Fprintln(&page, "Manual:", cmp.Or(manual.Find(), noManual))

	_, err := io.WriteString(ctx.Stdout, page.String())
	return err
}

// expandAlias rewrites "help" and "--version" in the first argument to what the grammar knows.
func expandAlias(args []string) []string {
	if len(args) == 0 {
		return args
	}

	switch args[0] {
	case "help":
		return append([]string{"--help"}, args[1:]...)
	case "--version", "-version":
		return append([]string{"version"}, args[1:]...)
	}
	return args
}

// suggestCommand adds similar commands to the error about a mistyped one. Kong suggests none where
// a default command takes the argument, so this removes the defaults from the parser.
func suggestCommand(parser *kong.Kong, args []string, err error) error {
	_ = kong.Visit(parser.Model.Node, func(v kong.Visitable, next kong.Next) error {
		if node, ok := v.(*kong.Node); ok {
			node.DefaultCmd = nil
		}
		return next(nil)
	})

	trace, traceErr := kong.Trace(parser, args)
	if traceErr == nil && trace.Error != nil && strings.HasPrefix(trace.Error.Error(), err.Error()) {
		return trace.Error
	}
	return err
}
