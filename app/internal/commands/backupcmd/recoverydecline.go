package backupcmd

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

type recoveryDeclineCommand struct {
	config.FolderFlag
	Folders []string `arg:"" optional:"" name:"folder" help:"Name of a folder or of its stream (default: all that hearth status names now)."`
}

// Help returns the detailed help text.
func (recoveryDeclineCommand) Help() string {
	return `Stops Overview and "hearth status" from naming folders that the recovery file does not cover. A backup brings such a folder back only with its passphrase. A folder that you add later is named again, and "hearth recovery add" can still cover a declined one.

Examples:

  hearth recovery decline
  hearth recovery decline Photos`
}

// Run declines the folders, or none if a name is unknown.
func (c recoveryDeclineCommand) Run(ctx context.Context, out io.Writer) error {
	return server.WithKeeper(ctx, c.FolderFlag, server.Configure, func(o admin.Keeper) error {
		p, err := o.Protection(ctx, admin.ProtectionQuery{})
		if err != nil {
			return err
		}

		folders, err := c.choose(p.Uncovered)
		if err != nil {
			return err
		}
		if len(folders) == 0 {
			_, err := fmt.Fprintln(out, "No folder is left to decline.")
			return err
		}

		if err := o.DeclineRecovery(ctx, folders); err != nil {
			return err
		}
		for _, f := range folders {
			fmt.Fprintf(out, "Declined %s. Keep its passphrase safe: you need the passphrase to open this folder in a backup.\n", terminal.Printable(f.Folder))
		}
		return nil
	})
}

// choose returns the uncovered folders that the arguments name.
func (c recoveryDeclineCommand) choose(uncovered []admin.UncoveredFolder) (chosen []admin.UncoveredFolder, err error) {
	if len(c.Folders) == 0 {
		return uncovered, nil
	}

	for _, name := range c.Folders {
		matches := slices.DeleteFunc(slices.Clone(uncovered), func(f admin.UncoveredFolder) bool {
			return f.Name != name && !strings.EqualFold(f.Folder, filepath.Base(name))
		})
		if len(matches) == 0 {
			return nil, cause.WithHint(fmt.Errorf("nothing was declined: no uncovered folder is named %q", name), `"hearth status" names them`)
		}
		chosen = append(chosen, matches...)
	}
	return chosen, nil
}
