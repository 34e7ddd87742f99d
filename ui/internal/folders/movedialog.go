package folders

import (
	"cmp"
	"context"
	"errors"

	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/input"
	"hearth/internal/base/wording"
	"hearth/internal/data/foldername"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const newPassphraseNote = "Write the passphrase down: other computers need it to join."

func (v *Screen) openMoveDialog(f computer.Folder) {
	var d *taskDialog
	var passphrase, repeated *widgets.Entry
	var note *widgets.Paragraph
	lost := widgets.NewCheck("My recovery file was lost or stolen, and not replaced since", func(bool) {})
	submit := func() {
		if passphrase.Text != repeated.Text {
			d.showError(errors.New("enter the same passphrase twice"))
			return
		}
		if err := input.CheckPassphrase(passphrase.Text); err != nil { // before a lost file is reported
			note.Set(newPassphraseNote) // the error repeats its warning
			d.showError(err)
			return
		}

		secret := passphrase.Text
		fileLost := lost.Checked
		d.start(func(ctx context.Context, progress func(done, total uint64)) (string, error) {
			result := "Moved. The other computers stop and ask for the new passphrase. Earlier versions and deleted files stay on the relay, " +
				"where History restores them and the old passphrase can read them, until you erase “" + foldername.Readable(f.Stream) + "” under Streams. " +
				"Erasing destroys them for good, so restore what you need first."

			if fileLost {
				result += " The lost recovery file still opens the old copy, your other folders and your backups. " +
					"Make a new one under Backups, and then move the other folders too."
				if err := v.env.Folders.ReportRecoveryFileLost(ctx); err != nil {
					return "", err
				}
			}

			backup, err := v.env.Folders.Move(ctx, f.Dir, "", secret, progress)
			return result + " " + backup, err
		})
	}

	d = newTaskDialog(v, "Move "+quotedName(f)+" to a new passphrase", "Move folder", submit)
	if !d.dialog.Open() {
		return
	}

	history := "Earlier versions and deleted files"
	if bytes := v.current(f).Earlier; bytes > 0 {
		history += " (" + size(bytes) + ")"
	}

	passphrase = newEntry(true, submit)
	repeated = newEntry(true, submit)
	note = passphraseNote(passphrase, func() { d.showError(nil) })
	d.task.Button.Importance = widget.HighImportance
	showForm := func(key string) {
		effect := "Otherwise the current file, with the key " + recovery.KeyID(key) + ", also opens the moved folder. " +
			"If you tick this, Hearth never uses that file for a folder again."
		question := widgets.VBox(0, lost, widgets.SmallPrint(effect))
		question.Hidden = key == ""

		d.setForm(passphrase,
			widgets.NewParagraph("Hearth copies the current files on the relay and encrypts them with a new folder key, which a lost or stolen computer does not have. "+
				history+" stay in the old copy. History restores them until you erase it.", style.ColorMuted),
			widgets.VBox(style.SmallGap, widgets.Field("Passphrase", passphrase), widgets.Field("Repeat", repeated)),
			note,
			question,
		)
	}

	d.showCancelOnly("Checking the recovery file…")
	d.preparing.Start(v.env, func(ctx context.Context) (func(), error) {
		c, err := v.env.Folders.Coverage(ctx)
		return func() {
			d.message.Hide()
			showForm(coveringKey(c, f))
		}, err
	}, d.showError, func() {})
}

// coveringKey returns the public key of the recovery file that opens f or may do so, or "".
func coveringKey(c computer.Coverage, f computer.Folder) string {
	for _, folder := range c.Folders {
		mayOpen := folder.State == computer.Covered || folder.State == computer.CoveragePending || folder.State == computer.CoverageUnknown
		if folder.Dir == f.Dir && mayOpen {
			return cmp.Or(c.Recipient, c.Chosen)
		}
	}
	return ""
}

// passphraseNote returns a note that gains a warning while a new passphrase is too short.
func passphraseNote(passphrase *widgets.Entry, onResize func()) *widgets.Paragraph {
	note := widgets.NewParagraph(newPassphraseNote, theme.ColorNameWarning)
	var shown string
	passphrase.OnChanged = widgets.GuardArg(func(typed string) {
		var warning string
		if err := input.CheckPassphrase(typed); err != nil && typed != "" {
			warning = format.ErrorClause(err)
		}

		if warning != shown {
			shown = warning
			note.Set(newPassphraseNote + " " + wording.Sentence(warning))
			onResize()
		}
	})
	return note
}
