package main

import (
	"context"
	"fmt"
	"os"
	"reflect"
	"slices"

	"github.com/alecthomas/kong"

	"hearth/app/internal/config"
	"hearth/app/internal/runas"
	"hearth/internal/base/cause"
)

// runAsOwner runs a command. Under root, every command with a --data flag runs as the
// owner of that folder.
func runAsOwner(ctx context.Context, command *kong.Context) error {
	var data string
	for _, flag := range command.Flags() {
		if flag.Name != "data" {
			continue
		}
		folder, err := config.FolderFlag{Data: flag.Target.String()}.Path()
		if err != nil {
			return err
		}
		caller := os.Geteuid()
		if err := runas.Owner(folder, usesCallerFiles(command)); err != nil {
			return err
		}
		if os.Geteuid() != caller && flag.Target.String() != "" {
			flag.Target.SetString(folder) // the owner has another "~/", and may lack access to "."
		}
		noteFolder(folder)
		if err := checkUnlocked(ctx, folder); err != nil {
			return err
		}
		data = folder
	}

	err := command.Run()

	erased := err != nil && cause.OfMessage(err.Error()) == cause.Erased // the protocols have no field for the cause
	if erased && data != "" && config.HasDatabase(data) && config.DataFlag(data) != "" {
		err = explainErased(err, command, config.DataFlag(data))
	}
	if hint := runas.Hint(err); hint != "" {
		return cause.WithHint(err, hint)
	}
	return err
}

// explainErased corrects the relay's remedy for an erased stream, which lacks the caller's --data.
func explainErased(err error, command *kong.Context, dataFlag string) error {
	var stream, space string
	for _, p := range command.Path {
		if p.Positional != nil && p.Positional.Name == "stream" {
			stream = p.Positional.Target.String()
		} else if p.Flag != nil && p.Flag.Name == "space" {
			space = reflect.Indirect(p.Flag.Target).String()
		}
	}
	if stream == "" {
		return cause.WithHint(err, "for this relay, add"+dataFlag+` to "hearth erase"`)
	}

	err = cause.Reword(err, fmt.Sprintf("the stream %q %s", stream, cause.ErasedName))
	return cause.ReplaceHint(err, `release it with "`+cause.ReleaseCommand(space, stream)+dataFlag+`"`)
}

// usesCallerFiles reports whether the command has a value tagged type:"path" to open with
// [runas.Caller]. Commands that run a relay start programs, so they never keep root.
func usesCallerFiles(command *kong.Context) bool {
	node := command.Selected()
	switch node.Target.Interface().(type) {
	case serveCommand, windowCommand:
		return false
	}
	isPath := func(v *kong.Value) bool { return v.Tag.Type == "path" }
	return slices.ContainsFunc(node.Positional, isPath) ||
		slices.ContainsFunc(command.Flags(), func(f *kong.Flag) bool { return isPath(f.Value) })
}
