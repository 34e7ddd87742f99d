package backupcmd

import (
	"context"
	"fmt"
	"os"

	"hearth/app/internal/attach"
	"hearth/app/internal/restore"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/datafolder"
)

// RefuseIfLinked is for commands that need a stopped relay. If a link runs on the folder, it
// returns an error with the command to run on the relay.
func RefuseIfLinked(ctx context.Context, folder string, command func(restore.Service) string) error {
	linked := attach.FindLink(ctx, folder)
	if linked == nil {
		return nil
	}
	client, _, err := attach.Owner(ctx, folder)
	if client == nil {
		return err
	}
	defer client.Close()
	settings, err := client.Settings(ctx)
	if err != nil {
		return linked // only an administrator learns the relay's folder
	}

	return cause.WithHint(
		fmt.Errorf("this command needs the relay %s to be stopped, so it cannot run on a linked computer", escape.Quote(linked.State.Relay)),
		"on the relay's computer, stop the relay and run: "+command(restore.Remote(settings.Folder.Value)),
	)
}

// noteReplacedData precedes a restore or a repair. It says if the data is leftover, or outside the data folder.
func noteReplacedData(folder string) {
	attach.NoteLeftover(folder)
	if target := datafolder.LinkedDatabase(folder); target != "" {
		terminal.PrintWarning(os.Stderr, admin.LinkedDatabaseNote(target))
	}
}
