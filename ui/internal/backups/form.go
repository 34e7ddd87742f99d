package backups

import (
	"context"
	"path/filepath"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const incrementalLabel = "Save space…"

// form edits the plan of the backups at home, and the encryption of all backups. Each change is
// saved at once, and the folder and key on screen are always the ones in effect.
type form struct {
	env          *shell.Env
	window       fyne.Window
	values       admin.BackupValues
	state        admin.Backups
	inDataFolder bool

	folder, encryption *widgets.Label
	fullCopies         *fyne.Container
	schedule           *scheduleForm
	turnOff            *widgets.Button

	plan, encryptionCard *widgets.Panel
}

func newForm(env *shell.Env, w fyne.Window) *form {
	f := &form{
		env: env, window: w,
		folder:     widgets.NewLabel("", theme.ColorNameForeground),
		encryption: widgets.NewLabel("", theme.ColorNameForeground),
	}
	f.folder.Truncate, f.folder.TruncateMiddle, f.encryption.Truncate = true, true, true
	f.fullCopies = widgets.HBoxGrow(style.SmallGap, 0,
		widgets.SmallPrint("Each backup copies all files again."), widgets.NewButton(incrementalLabel, f.confirmIncremental))
	f.schedule = newScheduleForm(env, w, func(c admin.OffsiteChange) {
		f.save(admin.BackupChange{BackupEvery: c.Every, BackupAt: c.At, BackupKeep: c.Keep, BackupKeepWeekly: c.KeepWeekly, BackupKeepMonthly: c.KeepMonthly})
	})
	f.plan = formCard(
		shell.FormRow(homeName, "Use another disk or a network share",
			widgets.HBoxGrow(style.SmallGap, 0, f.folder, widgets.NewButton(setUpLabel, f.setUp)), f.fullCopies),
		f.schedule.content,
	)

	f.turnOff = widgets.NewButton("Turn off…", f.confirmTurnOff)
	recoveryFile := widgets.NewButton("Recovery file…", func() { OpenRecoveryDialog(env, w) })
	f.encryptionCard = formCard(shell.FormRow("Encryption", "Also backs up identity and secrets",
		widgets.HBoxGrow(style.SmallGap, 0, f.encryption, f.turnOff, recoveryFile)))
	return f
}

// formCard returns a card with lines between its rows.
func formCard(rows ...fyne.CanvasObject) *widgets.Panel {
	lines := widgets.VBox(0, rows[0])
	for _, row := range rows[1:] {
		lines.Objects = append(lines.Objects, widget.NewSeparator(), row)
	}
	return widgets.Card(lines)
}

func (f *form) show(v admin.Values, state admin.Backups) {
	changed := v.BackupValues != f.values || len(state.Kept) != len(f.state.Kept)
	f.values = v.BackupValues
	f.state = state
	f.inDataFolder = v.BackupFolder.Value == relayPath(v.Folder.Value, filepath.Base(v.BackupFolder.Value))
	f.showSchedule()
	f.showEncryption()
	if !changed {
		return
	}

	f.folder.Set(v.BackupFolder.Value)
	f.fullCopies.Hidden = v.BackupIncremental.Value || !hasPlan(f.values) && len(state.Kept) == 0
	f.plan.Refresh()
}

// showEncryption also offers to turn encryption off while the relay refuses to back up without a key.
func (f *form) showEncryption() {
	recipient := f.values.BackupRecipient
	status := "Off"
	switch {
	case recipient.Value != "":
		status = "On, key " + recovery.KeyID(recipient.Value)
	case f.state.KeyMissing:
		status = "Key missing"
	}
	if status == f.encryption.Text {
		return
	}

	f.encryption.Set(status)
	f.turnOff.Hidden = status == "Off"
	f.encryptionCard.Refresh()
}

func (f *form) showSchedule() {
	v := f.values
	plan := admin.Backups{
		Every: v.BackupEvery.Value, At: v.BackupAt.Value,
		Keep: v.BackupKeep.Value, KeepWeekly: v.BackupKeepWeekly.Value, KeepMonthly: v.BackupKeepMonthly.Value,
		Kept: f.state.Kept, Failed: f.state.Failed,
	}

	// The folder remembers the numbers that the settings lack.
	if v.BackupKeepWeekly.Origin == admin.OriginDefault {
		plan.KeepWeekly = max(plan.KeepWeekly, f.state.KeepWeekly)
	}
	if v.BackupKeepMonthly.Origin == admin.OriginDefault {
		plan.KeepMonthly = max(plan.KeepMonthly, f.state.KeepMonthly)
	}
	f.schedule.show(plan)
}

func (f *form) save(change admin.BackupChange) {
	before := f.values
	f.env.RunAsync(func(ctx context.Context) (func(), error) {
		if err := saveFolder(ctx, f.env.Owner, before, change); err != nil {
			return nil, err
		}

		values, err := f.env.Owner.Settings(ctx)
		return func() {
			f.show(values, f.state)
			f.env.Reload()
		}, err
	}, func(err error) {
		f.schedule.reset()
		widgets.ShowError(f.window, "Cannot change the setting", err)
	})
}

func (f *form) setUp() { OpenSetUpDialog(f.env, f.window) }

func (f *form) confirmIncremental() {
	const text = "New backups share one copy of your files, so copy or move the backup folder only as a whole. " +
		"The first needs room for all files once more. Existing backups stay until the plan replaces them."
	enable := widgets.PrimaryButton("Copy only new files", func() { f.save(admin.BackupChange{BackupIncremental: new(true)}) })
	widgets.ShowMessage(f.window, "Save space?", text, widgets.NewButton("Cancel", func() {}), enable)
}

func (f *form) confirmTurnOff() {
	const text = "Anyone who has a new backup can read its events. Keep your recovery file: existing backups still need it."
	shell.Confirm(f.window, "Turn off encryption?", text, "Turn off", func() {
		f.save(admin.BackupChange{BackupRecipient: new("")})
	})
}
