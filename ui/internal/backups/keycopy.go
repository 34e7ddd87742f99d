package backups

import (
	"context"
	"errors"
	"fmt"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// OpenCopyDialog lets the user save or confirm a copy of the only recovery file.
func OpenCopyDialog(env *shell.Env, w fyne.Window, only admin.RecoveryCopy) {
	d := &keyDialog{env: env, window: w}
	d.start(func() { d.askForCopy(only) })
	d.SetTitle("Keep a copy of the recovery file")
}

func (d *keyDialog) askForCopy(only admin.RecoveryCopy) {
	save := widgets.PrimaryButton("Save a copy…", func() {
		r := keyResult{publicKey: only.PublicKey, path: only.Path, keyState: d.state}
		d.saveCopy(r, d.showCopied, func() { d.askForCopy(only) })
	})
	confirm := widgets.NewButton("I have a copy elsewhere", func() { d.confirmCopy(only.PublicKey) })
	cancel := widgets.NewButton("Cancel", d.Close)

	focus := save
	if d.env.Link != nil { // the path is not of this computer
		save.Hide()
		focus = cancel
	}
	d.show(focus, widgets.Bold(admin.OnlyCopySummary), text(oneLine(only.Risk())),
		widgets.HBoxGrow(style.SmallGap, 1, confirm, widgets.ButtonRow(cancel, save)))
}

func (d *keyDialog) showCopied(r keyResult) {
	if r.onlyCopy != nil {
		d.askForCopy(*r.onlyCopy)
		sameComputer := errors.New("the new copy seems to be on the relay's computer too: choose a USB stick under Drives")
		widgets.ShowError(d.window, "Another copy is needed", sameComputer)
		return
	}

	done := widgets.PrimaryButton("Done", d.Close)
	d.show(done, widgets.Bold("The copy is saved."), text(r.fileNote()+" Keep it away from home."),
		errorText(errors.Join(r.fileErr, r.recordErr)), widgets.ButtonRow(done))
}

func (d *keyDialog) confirmCopy(publicKey string) {
	d.wait()
	d.env.RunAsync(func(ctx context.Context) (func(), error) {
		err := d.env.Owner.RecordRecoveryCopy(ctx, admin.RecoveryCopy{PublicKey: publicKey})
		return func() {
			d.Close()
			d.env.Reload()
		}, err
	}, d.showFailure)
}

// recordCopy tells the relay whether the file is on its computer, and sets r.onlyCopy.
func (r *keyResult) recordCopy(ctx context.Context, env *shell.Env) error {
	if env.Owner == nil {
		return nil
	}

	file := admin.RecoveryCopy{PublicKey: r.publicKey}
	if env.Link == nil && recovery.OnRelay(r.path, r.values.Folder.Value) {
		file.Path = r.path
	}

	err := env.Owner.RecordRecoveryCopy(ctx, file)
	if err != nil {
		return fmt.Errorf("the file is saved, but the relay has not learned where, so choose it again under Backups: %w", err)
	}

	p, _ := env.Owner.Protection(ctx, admin.ProtectionQuery{}) // Overview asks again
	r.onlyCopy = p.OnlyCopy
	return nil
}
