package backups

import (
	"context"
	"fmt"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// keyDialog creates a recovery file or uses an existing one. The relay gets a key only after
// its file is on disk.
type keyDialog struct {
	*widgets.PagedDialog
	env    *shell.Env
	window fyne.Window

	state    keyState
	declined bool // the file must not cover this computer's folders
	newPlace bool // the dialog ends the set-up of a bucket

	// bucket is a plan that waits for its key, and back returns to its form. Otherwise both are nil.
	bucket *admin.OffsiteChange
	back   func(error)

	saved keyChoice // the file that this dialog has created, if any
}

// OpenRecoveryDialog lets the user create, choose or update the recovery file.
func OpenRecoveryDialog(env *shell.Env, w fyne.Window) {
	d := &keyDialog{env: env, window: w}
	d.start(d.showStart)
}

// start opens the dialog, loads its state and shows the first page.
func (d *keyDialog) start(showFirst func()) {
	d.PagedDialog = widgets.NewPagedDialog(d.window, "Recovery file", dialogWidth, func() {})
	if d.Open() {
		d.load(showFirst)
	}
}

// load reads the state, and then shows a page.
func (d *keyDialog) load(showPage func()) {
	d.Show(text("Loading…"), nil)
	d.env.RunAsync(func(ctx context.Context) (func(), error) {
		state, err := loadKeyState(ctx, d.env)
		return func() {
			d.state = state
			showPage()
		}, err
	}, d.showFailure)
}

func (d *keyDialog) show(primary *widgets.Button, parts ...fyne.CanvasObject) {
	d.Locked = false
	d.Show(widgets.Page(parts...), primary)
}

// wait hides the buttons, because a change cannot be cancelled.
func (d *keyDialog) wait() {
	d.Locked = true
	d.Show(text("Saving…"), nil)
}

func (d *keyDialog) showFailure(err error) {
	done := widgets.PrimaryButton("Close", d.Close)
	d.show(done, errorText(err), widgets.ButtonRow(done))
}

func (d *keyDialog) showStart() {
	if d.state.recipient == "" && d.env.Owner != nil {
		d.showCreate(nil)
	} else {
		d.showChoose(nil)
	}
}

// leaveButton returns the button that leaves the first page.
func (d *keyDialog) leaveButton() *widgets.Button {
	switch {
	case d.back != nil:
		return widgets.NewButton("Back", func() { d.back(nil) })
	case d.newPlace:
		return widgets.NewButton("Later", d.Close)
	}
	return widgets.NewButton("Cancel", d.Close)
}

func (d *keyDialog) backButton() *widgets.Button {
	return widgets.NewButton("Back", d.showStart)
}

// consent asks whether the file may cover this computer's folders. It is hidden if the program
// syncs none, or if the user has already chosen publicKey here.
func (d *keyDialog) consent(publicKey string) fyne.CanvasObject {
	check := widgets.NewCheck("Let the file open this computer's folders without their passphrases", func(on bool) { d.declined = !on })
	check.Checked = !d.declined

	folders := "the folders that you add"
	if names := folderNames(d.state.coverage, func(computer.FolderCoverage) bool { return true }); len(names) > 0 {
		folders = folderList(names) + " and later folders"
	}
	box := widgets.VBox(2, check, widgets.NewParagraph("Anyone who gets the file and a backup or an access key can then read "+
		folders+", with all history. This cannot be undone.", style.ColorMuted))

	box.Hidden = d.env.Folders == nil || publicKey != "" && publicKey == d.state.coverage.Chosen
	return box
}

func (d *keyDialog) showCreate(err error) {
	effect := "New backups are then encrypted. Existing ones stay as they are."
	leave := d.leaveButton()
	existing := widgets.NewButton("Use an existing file…", func() { d.showChoose(nil) })
	switch {
	case d.state.recipient != "":
		effect = d.state.changeNote("")
		leave = d.backButton()
		existing.Hide()
	case d.bucket != nil:
		effect = "Off-site backups start once the file is saved. It also encrypts new backups in the backup folder."
	}

	save := widgets.PrimaryButton("Save recovery file…", d.create)
	d.show(save,
		text("The recovery file holds the recovery key of your backups and says where they are. Hearth keeps no copy, and cannot restore the backups without the file."),
		text("Keep it away from home, such as in a password manager or on a USB stick. "+effect),
		d.consent(""), errorText(err),
		widgets.HBoxGrow(style.SmallGap, 1, existing, widgets.ButtonRow(leave, save)),
	)
}

func (d *keyDialog) showChoose(err error) {
	current := d.state.recipient
	intro := "Choose your recovery file, or a key file of the age tool."
	switch {
	case current != "" && d.newPlace:
		intro = "Your recovery file may not name this place yet. Choose the file with recovery key " + recovery.KeyID(current) + ", and Hearth adds the place."
	case current != "":
		intro = "Backups are encrypted to recovery key " + recovery.KeyID(current) + ". Choose its recovery file to use it on this computer, and to update where it says the backups are."
	}

	create := widgets.NewButton("New file…", func() { d.showCreate(nil) })
	create.Hidden = current == "" || d.env.Owner == nil
	paste := widgets.NewButton("Paste key…", func() { d.showPaste("", nil) })
	leave := d.leaveButton()
	if current == "" && d.env.Owner != nil {
		leave = d.backButton()
	}

	choose := widgets.PrimaryButton("Choose recovery file…", d.choose)
	d.show(choose, text(intro), d.consent(current), errorText(err),
		widgets.HBoxGrow(style.SmallGap, 2, create, paste, widgets.ButtonRow(leave, choose)))
}

func (d *keyDialog) showPaste(typed string, err error) {
	entry := widgets.NewEntry()
	entry.SetPlaceHolder("age1…")
	entry.SetText(typed)
	submit := func() {
		retry := func(err error) { d.showPaste(entry.Text, err) }
		key, err := recovery.CleanPublicKey(entry.Text)
		switch {
		case strings.TrimSpace(entry.Text) == "":
		case err != nil:
			retry(fmt.Errorf("the key %w", err))
		default:
			d.review(keyChoice{publicKey: key}, retry)
		}
	}
	entry.OnSubmitted = widgets.GuardArg(func(string) { submit() })

	d.Locked = false
	d.Show(widgets.Page(
		text("Copy the public key from your recovery file, and not from the relay. A restore needs the file itself."),
		entry, d.consent(d.state.recipient), errorText(err),
		widgets.ButtonRow(d.backButton(), widgets.PrimaryButton("Use this key", submit)),
	), entry)
}

func (d *keyDialog) create() {
	file, err := recovery.Generate()
	if err != nil {
		d.showCreate(err)
		return
	}

	file.Places = d.state.places
	key := file.PublicKey("")
	d.askNewPath(key, func(path string) {
		d.wait()
		d.env.RunAsync(func(context.Context) (func(), error) {
			return func() {
				d.saved = keyChoice{publicKey: key, path: path}
				d.apply(d.saved, d.showCreate)
			}, file.Create(path)
		}, d.showCreate)
	})
}

// askNewPath asks where to save a recovery file. It warns of a bad place before the file is
// there, because a synced folder uploads it at once.
func (d *keyDialog) askNewPath(publicKey string, onPath func(string)) {
	name := "~/hearth-recovery-" + recovery.KeyID(publicKey) + ".txt"
	widgets.FileDialog{Title: "Save the recovery file", Path: name, KeepExisting: true}.Save(d.window, func(path string) {
		if warning := recovery.Exposure(path); warning != "" {
			shell.Confirm(d.window, "Save it there?", warning, "Save anyway", func() { onPath(path) })
			return
		}
		onPath(path)
	})
}

func (d *keyDialog) choose() {
	widgets.FileDialog{Title: "Choose the recovery file"}.Open(d.window, func(path string) {
		d.env.RunAsync(func(context.Context) (func(), error) {
			file, err := recovery.Read(path)
			return func() { d.review(keyChoice{publicKey: file.PublicKey(d.state.recipient), path: path}, d.showChoose) }, err
		}, d.showChoose)
	})
}

// review applies an existing key, but asks first if it would replace the relay's.
func (d *keyDialog) review(c keyChoice, onError func(error)) {
	current := d.state.recipient
	if current == "" || current == c.publicKey {
		d.apply(c, onError)
		return
	}

	mismatch := fmt.Errorf("this is recovery key %s, but the relay's backups are encrypted to key %s", recovery.KeyID(c.publicKey), recovery.KeyID(current))
	if d.env.Owner == nil {
		onError(fmt.Errorf("%w: choose that file, or change the recovery key on the relay", mismatch))
		return
	}

	back := d.backButton()
	change := widgets.NewButton("Change the key", func() { d.apply(c, onError) })
	d.show(back, text(format.Error(mismatch)), text(d.state.changeNote(c.publicKey)), d.consent(c.publicKey), widgets.ButtonRow(back, change))
}

// apply makes a key the recipient, unless it is.
func (d *keyDialog) apply(c keyChoice, onError func(error)) {
	if !d.IsOpen() {
		return
	}

	d.wait()
	switch {
	case d.bucket != nil:
		change := *d.bucket
		change.Recipient = &c.publicKey
		d.env.RunAsync(func(ctx context.Context) (func(), error) {
			return func() { d.adopt(c) }, saveBucket(ctx, d.env.Owner, change)
		}, d.back)
	case d.env.Owner != nil && c.publicKey != d.state.recipient:
		change := admin.Change{BackupRecipient: &c.publicKey}
		d.env.ChangeSettings(change, func(admin.Values, string) { d.adopt(c) }, onError)
	default:
		d.adopt(c)
	}
}

// covers reports whether the user lets publicKey open this computer's folders.
func (d *keyDialog) covers(publicKey string) bool {
	return !d.declined || publicKey == d.state.coverage.Chosen
}

func (d *keyDialog) adopt(c keyChoice) {
	cover := d.covers(c.publicKey)
	d.env.RunAsync(func(ctx context.Context) (func(), error) {
		result, err := adoptKey(ctx, d.env, c, cover)
		return func() {
			d.env.Reload()
			d.showResult(result)
		}, err
	}, d.showFailure)
}

// dialogWidth fits the preview table, and an 800-pixel window.
const dialogWidth = 620

func text(s string) *widgets.Paragraph { return widgets.NewParagraph(s, theme.ColorNameForeground) }

// errorText returns a paragraph that is hidden if err is nil.
func errorText(err error) *widgets.Paragraph {
	p := widgets.NewMessage(theme.ColorNameError)
	p.SetOrHide(format.ShortenMiddle(format.Error(err), maxMessageLen))
	return p
}
