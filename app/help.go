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

Hearth is a home relay. Apps, folders and automations sync through its streams.

Start here:
  ` + firstExample + `
  hearth pair                    show a code for another computer
  hearth link CODE               enter that code on the other computer
  hearth append demo "buy milk"  write to a stream, on either computer
  hearth read demo               read the stream
`

const helpEnd = `Run "hearth help <command>" for its subcommands, flags and examples.
`

const noManual = "not installed. Its pages are in the folder docs of Hearth's source."

// printHelp prints the help of the selected command, or else the first page.
func printHelp(options kong.HelpOptions, ctx *kong.Context) error {
	if command := ctx.Selected(); command != nil {
		return printCommandHelp(options, ctx, command)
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

func printCommandHelp(options kong.HelpOptions, ctx *kong.Context, command *kong.Node) error {
	if err := kong.DefaultHelpPrinter(options, ctx); err != nil {
		return err
	}

	page := manualPage(command)
	_, err := fmt.Fprintln(ctx.Stdout, "\nManual:", cmp.Or(manual.FindPage(page), "docs/"+page+".md in Hearth's source"))
	return err
}

// manualPage returns the name of a command's page. A subcommand has the page of its group.
func manualPage(command *kong.Node) string {
	for !command.Tag.Has("page") {
		command = command.Parent
	}
	return command.Tag.Get("page")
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
