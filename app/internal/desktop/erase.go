//go:build !headless

package desktop

import (
	"context"

	"hearth/app/internal/server"
	"hearth/relay/admin"
)

// EraseStream implements [admin.Eraser].
func (r restorer) EraseStream(ctx context.Context, stream admin.StreamRef) error {
	erase := func() error { return server.Erase(ctx, r.folder, stream) }
	return r.whileStopped(ctx, "the stream is erased", erase, r.backend.startRelay)
}

// EraseCommand implements [admin.Eraser].
func (r restorer) EraseCommand(stream admin.StreamRef) (string, error) {
	service, err := r.service()
	if service == nil {
		return "", err
	}
	return service.EraseCommand(stream), nil
}
