package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

var updateCommands = flag.Bool("update-commands", false, "rewrite the manual's reference of commands")

const commandsPage = "../docs/reference/commands.md"

const commandsIntro = `# Commands

This page is generated from the help of each command, which ` + "`hearth help COMMAND`" + ` prints too.

Almost every command takes ` + "`--data=DIR`, or `$HEARTH_DATA`" + `, for another [data folder](settings.md#the-data-folder) than the default.
Unless a command says otherwise, its exit code is 0 on success, 1 after a failure, and 2 for invalid arguments.
`

var (
	// besides matches the paragraphs of a help text that do not describe the command.
	besides = regexp.MustCompile(`^(  |Examples?:|Input: |Output: |Warning: |The exit code )|^.*:$`)

	escapeMarkdown = strings.NewReplacer(`\`, `\\`, "<", `\<`, "*", `\*`, "|", `\|`, "[", `\[`, "`", "\\`").Replace
)

// visibleCommands returns the commands and subcommands that the help lists, in its order.
func visibleCommands(t *testing.T) (commands []*kong.Node) {
	parser, err := newParser(&commandLine{}, io.Discard, io.Discard, nil)
	if err != nil {
		t.Fatal(err)
	}

	var visit func(parent *kong.Node)
	visit = func(parent *kong.Node) {
		for _, command := range parent.Children {
			if !command.Hidden {
				commands = append(commands, command)
				visit(command)
			}
		}
	}
	visit(parser.Model.Node)
	return commands
}

func TestHelpIsShortAndNamesItsPage(t *testing.T) {
	for _, command := range visibleCommands(t) {
		paragraphs := 0
		for paragraph := range strings.SplitSeq(command.Detail, "\n\n") {
			if !besides.MatchString(paragraph) {
				paragraphs++
			}
		}
		if paragraphs > 2 {
			t.Errorf("the help of %q has %d paragraphs; move all but two to the manual", command.Path(), paragraphs)
		}

		if _, err := os.Stat("../docs/" + manualPage(command) + ".md"); err != nil {
			t.Errorf("the page of %q: %v", command.Path(), err)
		}
	}
}

func TestCommandReference(t *testing.T) {
	page := new(strings.Builder)
	page.WriteString(commandsIntro)
	for _, command := range visibleCommands(t) {
		writeCommand(page, command)
	}

	if *updateCommands {
		if err := os.WriteFile(commandsPage, []byte(page.String()), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	saved, err := os.ReadFile(commandsPage)
	if err != nil || strings.ReplaceAll(string(saved), "\r\n", "\n") != page.String() {
		t.Errorf("%s differs from the help; run make commands (%v)", commandsPage, err)
	}
}

func writeCommand(w io.Writer, command *kong.Node) {
	summary := command.Help
	if command.Name == "window" {
		summary = "Run the relay and open its window. This is the default command, except in the headless program."
	}
	fmt.Fprintf(w, "\n%s %s\n\n%s", strings.Repeat("#", 2+command.Depth()), command.FullPath(), escapeMarkdown(summary))
	if command.Depth() == 0 {
		fmt.Fprintf(w, " See [the manual](../%s.md).", manualPage(command))
	}
	fmt.Fprintf(w, "\n\n    hearth %s\n", command.Summary())

	for paragraph := range strings.SplitSeq(command.Detail, "\n\n") {
		if strings.HasPrefix(paragraph, "  ") {
			fmt.Fprintf(w, "\n  %s\n", strings.ReplaceAll(paragraph, "\n", "\n  "))
		} else if paragraph != "" {
			fmt.Fprintf(w, "\n%s\n", escapeMarkdown(paragraph))
		}
	}

	var rows string
	for _, argument := range command.Positional {
		rows += formatRow(argument.Summary(), argument)
	}
	for _, f := range command.Flags {
		if !f.Hidden && f.Name != "data" {
			rows += formatRow(formatFlag(f), f.Value)
		}
	}
	if rows != "" {
		fmt.Fprintf(w, "\n| Argument or flag | Meaning |\n|---|---|\n%s", rows)
	}
}

func formatRow(name string, value *kong.Value) string {
	meaning := escapeMarkdown(kong.DefaultHelpValueFormatter(value))
	return "| `" + strings.ReplaceAll(name, "|", `\|`) + "` | " + meaning + " |\n"
}

func formatFlag(f *kong.Flag) string {
	switch {
	case f.Tag.Negatable != "":
		return "--[no-]" + f.Name
	case f.IsBool():
		return "--" + f.Name
	}
	return "--" + f.Name + "=" + f.FormatPlaceHolder()
}
