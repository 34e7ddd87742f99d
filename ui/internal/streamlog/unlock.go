package streamlog

import (
	"context"
	"maps"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const unlockWidth = 460

func (v *View) shows(id shell.StreamID) bool { return v.listing != nil && id == shell.IDOf(v.stream) }

// Unlocked reports whether the log decrypts the open stream.
func (v *View) Unlocked() bool { return v.reader != nil && v.reader.Unlocked() }

// ToggleLock asks for the passphrase of the open stream, or forgets its key.
func (v *View) ToggleLock() {
	if v.Unlocked() {
		v.lock()
	} else {
		v.askPassphrase()
	}
}

// LockAll forgets the keys of all streams, the views of encrypted streams, and a passphrase that is being typed.
func (v *View) LockAll() {
	if v.unlockDialog != nil {
		v.unlockDialog.Close()
	}
	clear(v.unlocked)
	maps.DeleteFunc(v.unsaved, func(_ shell.StreamID, view unsavedView) bool { return view.encrypted })
	if v.Unlocked() {
		v.lock()
	}
}

// lock opens the stream again, which drops the view and all plaintext.
func (v *View) lock() {
	v.Close()
	delete(v.unlocked, shell.IDOf(v.stream))
	delete(v.unsaved, shell.IDOf(v.stream))

	v.Open(v.stream)
	v.kind = Encrypted
	v.onChange()
}

func (v *View) askPassphrase() {
	id, reader := shell.IDOf(v.stream), v.reader
	passphrase := widgets.NewEntry()
	passphrase.Password = true
	passphrase.SetPlaceHolder("Passphrase")
	status := widgets.NewMessage(theme.ColorNameError)

	var job *shell.Job
	title := "Unlock “" + format.ShortenMiddle(format.StreamName(v.stream.StreamRef), format.MaxTitleLen) + "”"
	d := widgets.NewPagedDialog(widgets.WindowOf(v.Content), title, unlockWidth, func() {
		job.Cancel()
		passphrase.SetText("")
		v.unlockDialog = nil
	})
	if !d.Open() {
		return
	}
	v.unlockDialog = d

	var page fyne.CanvasObject
	setStatus := func(text string, color fyne.ThemeColorName) {
		status.SetColored(text, color)
		status.Show()
		d.Show(page, nil)
	}
	submit := func() {
		if job.Running() {
			return
		}

		typed := passphrase.Text
		setStatus("Unlocking…", style.ColorMuted)
		job = v.env.StartJob(func(ctx context.Context) (func(), error) {
			unlocked, err := reader.Unlock(ctx, typed)
			if err != nil {
				return nil, err
			}

			isFolder, err := holdsFolder(ctx, unlocked)
			return func() {
				d.Close()
				if isFolder {
					v.onFolderFound(id)
				} else {
					v.onUnlocked(id, unlocked)
				}
			}, err
		}, func(err error) {
			setStatus(format.Error(err), theme.ColorNameError)
			v.focus(passphrase)
			passphrase.TypedShortcut(&fyne.ShortcutSelectAll{})
		})
	}

	passphrase.OnSubmitted = widgets.GuardArg(func(string) { submit() })
	page = widgets.Page(
		widgets.NewParagraph("Enter the passphrase that the stream's app uses. Only this window decrypts the entries. "+
			"It forgets the key when you lock the stream or close the window.", style.ColorMuted),
		passphrase, status,
		widgets.ButtonRow(widgets.NewButton("Cancel", d.Close), widgets.PrimaryButton("Unlock", submit)),
	)
	d.Show(page, passphrase)
}

// onUnlocked repeats the search and reopens the open entry with the key.
func (v *View) onUnlocked(id shell.StreamID, reader *browse.Reader) {
	if !v.shows(id) {
		return
	}

	v.unlocked[id] = reader
	v.reader = reader
	v.restart()
	if v.pane.position != 0 {
		v.openEntry(v.pane.position, v.list.ScrollTo)
	}
	v.focus(v.filter.text)
	v.onChange()
}
