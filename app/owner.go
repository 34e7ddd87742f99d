package main

import (
	"context"
	"os"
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

	// The relay cannot know the caller's --data, and the protocols have no field for the cause.
	erased := err != nil && cause.OfMessage(err.Error()) == cause.Erased
	if erased && data != "" && config.HasDatabase(data) && config.DataFlag(data) != "" {
		err = cause.WithHint(err, "for this relay, add"+config.DataFlag(data)+` to "hearth erase"`)
	}
	if hint := runas.Hint(err); hint != "" {
		return cause.WithHint(err, hint)
	}
	return err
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
