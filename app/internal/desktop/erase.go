//go:build !headless

package desktop

import (
	"context"
	"fmt"

	"hearth/app/internal/server"
	"hearth/internal/admin"
	"hearth/relay/console"
)

var _ admin.Eraser = restorer{} // the window finds it in ui.Options.Restorer

// EraseStream implements [admin.Eraser].
func (r restorer) EraseStream(ctx context.Context, stream console.StreamRef) error {
	return r.backend.replace(ctx, func(startCtx context.Context) error {
		if err := server.Erase(ctx, r.folder, stream); err != nil {
			return err
		}
		if err := r.backend.startRelay(startCtx); err != nil {
			r.backend.fail(fmt.Errorf("the stream is erased, but the relay cannot start: %w", err))
		}
		return nil
	})
}

// EraseCommand implements [admin.Eraser].
func (r restorer) EraseCommand(stream console.StreamRef) (string, error) {
	service, err := r.service()
	if service == nil {
		return "", err
	}
	return service.EraseCommand(stream), nil
}
