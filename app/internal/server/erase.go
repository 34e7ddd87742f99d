package server

import (
	"context"

	"hearth/relay"
	"hearth/relay/admin"
)

// Erase erases a stream of the stopped relay in a data folder.
func Erase(ctx context.Context, folder string, stream admin.StreamRef) error {
	return relay.Edit(ctx, folder, func(editor admin.StoppedEditor) error {
		return editor.EraseStream(ctx, stream)
	})
}

// PreviewErasure implements [admin.Owner].
func (r *stoppedKeeper) PreviewErasure(ctx context.Context, stream admin.StreamRef) (admin.Erasure, error) {
	if _, err := r.Backups(ctx); err != nil { // finds the backups
		return admin.Erasure{}, err
	}
	if _, err := r.Offsite(ctx); err != nil {
		return admin.Erasure{}, err
	}
	return r.data.PreviewErasure(ctx, stream)
}
