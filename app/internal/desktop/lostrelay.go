//go:build !headless

package desktop

import (
	"context"
	"errors"
	"fmt"

	"hearth/app/internal/link"
	"hearth/relay/admin/computer"
)

// errRelayIsBack prevents two running copies of one relay.
var errRelayIsBack = errors.New("the relay can be reached again, so this computer does not replace it")

// linked reports whether the relay is on another computer.
func (r restorer) linked() bool { return r.backend != nil && r.backend.LocalRelay() == nil }

// relayLost reports whether the linked relay is out of reach. A restore then makes this computer
// the relay.
func (r restorer) relayLost() bool {
	return r.linked() && r.backend.State().Status != computer.LinkConnected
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

// becomeRelay ends the link, if any, and starts the restored relay.
func (r restorer) becomeRelay(ctx context.Context) error {
	if r.linked() {
		if err := link.Delete(r.folder); err != nil {
			return fmt.Errorf("ending the link to the lost relay: %w", err)
		}
	}
	return r.backend.startRelay(ctx)
}
