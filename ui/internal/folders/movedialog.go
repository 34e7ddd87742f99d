package folders

import (
	"context"
	"errors"

	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/input"
	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const newPassphraseNote = "Write the passphrase down: it cannot be recovered."

func (v *Screen) openMoveDialog(f console.Folder) {
	var d *taskDialog
	var passphrase, repeated *widgets.Entry
	submit := func() {
		if passphrase.Text != repeated.Text {
			d.showError(errors.New("enter the same passphrase twice"))
			return
		}
		secret := passphrase.Text
		d.start(func(ctx context.Context, progress func(done, total uint64)) (string, error) {
			return "Moved. The other computers stop and ask for the new passphrase. Earlier versions and deleted files stay on the relay, " +
				"where History restores them and the old passphrase can read them, until you erase “" + f.Stream + "” under Streams. " +
				"Erasing destroys them for good, so restore what you need first.", v.manager.Move(ctx, f.Dir, "", secret, progress)
		})
	}

	d = newTaskDialog(v, "Move "+quotedName(f)+" to a new passphrase", "Move folder", submit)
	if !d.dialog.Open() {
		return
	}

	history := "Earlier versions and deleted files"
	if bytes := details(v.env.Folders, f).Earlier; bytes > 0 {
		history += " (" + size(bytes) + ")"
	}

	passphrase = newEntry(true, submit)
	repeated = newEntry(true, submit)
	d.task.Button.Importance = widget.HighImportance
	d.setForm(passphrase,
		widgets.NewParagraph("Hearth copies the current files on the relay and encrypts them with a new key, which a lost or stolen computer does not have. "+
			history+" stay in the old copy. History restores them until you erase it.", style.ColorMuted),
		widgets.VBox(style.SmallGap, widgets.Field("Passphrase", passphrase), widgets.Field("Repeat", repeated)),
		passphraseNote(passphrase, newPassphraseNote, func() { d.showError(nil) }),
	)
}

// passphraseNote returns a note that gains a warning while a new passphrase is short.
func passphraseNote(passphrase *widgets.Entry, text string, onResize func()) *widgets.Paragraph {
	note := widgets.NewParagraph(text, theme.ColorNameWarning)
	var shown string
	passphrase.OnChanged = widgets.GuardArg(func(typed string) {
		if warning := input.PassphraseWarning(typed); warning != shown {
			shown = warning
			note.Set(text + " " + format.Sentence(warning))
			onResize()
		}
	})
	return note
}
