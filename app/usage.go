package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"hearth/internal/base/cause"
)

// expectedCommands says what to use instead of a command that users expect, but that Hearth lacks.
var expectedCommands = map[string]string{
	"hearth repair":       `to repair damaged data, run "hearth verify --repair"`,
	"hearth devices":      `"hearth keys" lists the devices, "hearth pair" adds a computer, and "hearth phones" manages phones`,
	"hearth folders":      `"hearth sync DIR" adds a folder, "hearth streams" lists the folders' streams, and "hearth status" shows their problems`,
	"hearth settings":     `settings are in settings.json in the data folder, which "hearth status" names; "hearth help serve" lists their flags`,
	"hearth revoke":       `"hearth keys revoke NAME" locks out a computer or an app, and "hearth phones revoke NAME" a phone`,
	"hearth rules delete": `to remove a rule, run "hearth rules archive NAME"`,
	"hearth keys delete":  `to remove an access key, run "hearth keys revoke NAME"`,
}

// explainUsage adds advice to the parser's error.
func explainUsage(parser *kong.Kong, args []string, err error) error {
	words := slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return arg == "--help" })
	command, rest := splitCommand(parser.Model.Node, words)

	if len(rest) > 0 {
		typed := command + " " + rest[0]
		if advice, ok := expectedCommands[typed]; ok {
			return cause.WithHint(fmt.Errorf("there is no command %q", typed), advice)
		}
	}
	return cause.WithHint(suggestCommand(parser, args, err), fmt.Sprintf(`run "%s --help" for usage`, command))
}

// splitCommand returns the command that the first arguments name, such as "hearth keys add", and the other arguments.
func splitCommand(node *kong.Node, args []string) (command string, rest []string) {
	for i, arg := range args {
		index := slices.IndexFunc(node.Children, func(child *kong.Node) bool { return child.Name == arg })
		if index < 0 {
			return node.FullPath(), args[i:]
		}
		node = node.Children[index]
	}
	return node.FullPath(), nil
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
	// Kong has no error type for an unexpected argument.
	if traceErr == nil && trace.Error != nil && strings.HasPrefix(trace.Error.Error(), err.Error()) {
		return trace.Error
	}
	return err
}
