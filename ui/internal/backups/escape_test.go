package backups

import (
	"context"
	"testing"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

func TestEscapeCancelsRestore(t *testing.T) {
	h := screentest.New(t)
	h.Env.Restorer = fakeRestorer{restore: func(ctx context.Context) error {
		widgets.CloseTopDialog(h.Canvas)
		<-ctx.Done()
		return ctx.Err()
	}}
	NewRestoreDialog(h.Env, h.Frame, func() {}, func(*Restored) {}).Open("a.backup")
	h.Drain()

	h.TapDialog("Restore")
	uitest.WantText(t, h.Dialog(), "Restore cancelled.")
}
