//go:build !headless

package desktop

import (
	"context"
	"errors"

	"hearth/app/internal/foldersync"
	"hearth/app/internal/link"
	"hearth/relay/console"
)

// errRelayIsBack prevents two running copies of one relay.
var errRelayIsBack = errors.New("the relay can be reached again, so this computer does not replace it")

// linked reports whether the relay is on another computer.
func (r restorer) linked() bool { return r.backend != nil && r.backend.Console() == nil }

// relayLost reports whether the linked relay is out of reach. A restore then makes this computer
// the relay.
func (r restorer) relayLost() bool {
	return r.linked() && r.backend.State().Status != console.LinkConnected
}

// whileLinkStopped calls read without the link's lock on the data folder.
func (r restorer) whileLinkStopped(ctx context.Context, read func() error) error {
	return r.backend.replace(ctx, func(startCtx context.Context) error {
		if err := read(); err != nil {
			return err
		}
		return r.backend.start(startCtx)
	})
}

// becomeRelay ends the link, if any, after a restore. The folders that synced with the relay of
// the given ID continue here. Any others ask the user first.
func (r restorer) becomeRelay(id string) error {
	if err := foldersync.RepinToLocal(r.folder, id+"/default"); err != nil {
		return err
	}
	if !r.linked() {
		return nil
	}
	return link.Delete(r.folder)
}
