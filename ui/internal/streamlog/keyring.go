package streamlog

import (
	"cmp"
	"context"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const unlockWidth = 460

// keyring unlocks streams, and holds their keys in memory.
type keyring struct {
	env      *shell.Env
	unlocked map[shell.StreamID]*browse.Reader
	folders  map[shell.StreamID]bool // the known folders that this window does not sync
	dialog   *widgets.PagedDialog    // may be nil
}

func newKeyring(env *shell.Env) *keyring {
	return &keyring{env: env, unlocked: map[shell.StreamID]*browse.Reader{}, folders: map[shell.StreamID]bool{}}
}

// reader returns a reader that decrypts s if it is unlocked.
func (k *keyring) reader(s admin.Stream) *browse.Reader {
	return cmp.Or(k.unlocked[shell.IDOf(s)], browse.NewReader(k.env.Owner, s))
}

// isFolder reports whether s is known to hold a synced folder, which stays locked.
func (k *keyring) isFolder(s admin.Stream) bool {
	return k.folders[shell.IDOf(s)] || isSyncedHere(k.env, s)
}

func (k *keyring) markFolder(id shell.StreamID) { k.folders[id] = true }

func (k *keyring) add(id shell.StreamID, unlocked *browse.Reader) { k.unlocked[id] = unlocked }

func (k *keyring) forget(id shell.StreamID) { delete(k.unlocked, id) }

// forgetAll also drops a passphrase that is being typed.
func (k *keyring) forgetAll() {
	if k.dialog != nil {
		k.dialog.Close()
	}
	clear(k.unlocked)
}

// ask asks for the passphrase of s. It passes the unlocked reader to onDone, or nil for a folder.
func (k *keyring) ask(w fyne.Window, s admin.Stream, onDone func(shell.StreamID, *browse.Reader)) {
	id := shell.IDOf(s)
	reader := k.reader(s)
	passphrase := widgets.NewEntry()
	passphrase.Password = true
	passphrase.SetPlaceHolder("Passphrase")
	status := widgets.NewMessage(theme.ColorNameError)

	var job *shell.Job
	title := "Unlock “" + format.ShortenMiddle(format.StreamName(s.StreamRef), format.MaxTitleLen) + "”"
	d := widgets.NewPagedDialog(w, title, unlockWidth, func() {
		job.Cancel()
		passphrase.SetText("")
		k.dialog = nil
	})
	if !d.Open() {
		return
	}
	k.dialog = d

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
		job = k.env.StartJob(func(ctx context.Context) (func(), error) {
			unlocked, err := reader.Unlock(ctx, typed)
			if err != nil {
				return nil, err
			}

			isFolder, err := holdsFolder(ctx, unlocked)
			return func() {
				d.Close()
				if isFolder {
					k.markFolder(id)
					unlocked = nil
				}
				onDone(id, unlocked)
			}, err
		}, func(err error) {
			setStatus(format.Error(err), theme.ColorNameError)
			w.Canvas().Focus(passphrase)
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
