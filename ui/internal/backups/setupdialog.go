package backups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/data/diskspace"
	"hearth/relay/admin"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const setUpLabel = "Set up backups…"

// setUpDialog asks for the backup folder, the recovery file and the schedule, and makes the first
// backup. It changes no setting before that, and each step can be repeated after a failure.
type setUpDialog struct {
	keyDialog
	folder   string
	sameDisk bool           // folder shares a disk with the data
	inMemory bool           // a restart empties folder
	path     string         // of the recovery file, or ""
	newFile  *recovery.File // to be saved at path; nil for an existing file
	manual   bool           // the user wants no schedule
}

// OpenSetUpDialog lets the owner set up backups, or move them to another folder.
func OpenSetUpDialog(env *shell.Env, w fyne.Window) {
	d := &setUpDialog{env: env, window: w}
	d.PagedDialog = widgets.NewPagedDialog(w, "Set up backups", dialogWidth, func() {})
	if !d.Open() {
		return
	}

	d.load(func() {
		d.folder = d.state.places.Folder
		d.sameDisk = d.folder != "" && d.state.sameDisk
		d.inMemory = d.state.inMemory
		d.showForm(nil)
	})
}

func (d *setUpDialog) showForm(err error) {
	name := d.path
	if d.path == "" && d.state.recipient != "" {
		name = "Key " + recovery.KeyID(d.state.recipient) + " stays in use"
	}
	create := widgets.NewButton("New…", d.askNewFile)
	create.Hidden = d.state.recipient != ""
	existing := widgets.NewButton("Existing…", func() {
		widgets.FileDialog{Title: "Choose the recovery file"}.Open(d.window, func(path string) { d.setFile(path, nil) })
	})

	var page fyne.CanvasObject
	warning := widgets.NewMessage(theme.ColorNameWarning)
	warning.SetOrHide(d.forecast())
	daily := widgets.NewCheck("Back up every day", func(on bool) {
		d.manual = !on
		warning.SetOrHide(d.forecast())
		d.Show(page, nil)
	})
	daily.Checked = !d.manual
	daily.Hidden = d.state.values.BackupEvery.Value > 0 // that schedule stays

	consent := d.consent(d.state.recipient)
	if d.path == "" {
		consent.Hide()
	}

	folder, focus := d.folderField()
	submit := widgets.PrimaryButton("Back up now", d.submit)
	if d.folder != "" && d.path != "" {
		focus = submit
	}

	page = widgets.Page(
		text("Choose a folder on another disk, and save the recovery file on a USB stick. Hearth keeps no copy, and cannot restore the backups without that file."),
		folder, setUpRow("Recovery file", pathLabel(name), create, existing),
		daily, consent, warning, errorText(err),
		widgets.ButtonRow(widgets.NewButton("Cancel", d.Close), submit),
	)
	d.Show(page, focus)
}

// folderField has the user type a folder of another computer, which a file dialog cannot list.
func (d *setUpDialog) folderField() (fyne.CanvasObject, fyne.Focusable) {
	if d.env.Link == nil {
		choose := widgets.NewButton("Choose…", func() {
			widgets.FileDialog{Title: "Choose the backup folder"}.ChooseFolder(d.window, d.setFolder)
		})
		return setUpRow("Backup folder", pathLabel(d.folder), choose), choose
	}

	entry := widgets.NewEntry()
	entry.SetPlaceHolder("Full path on the relay's computer")
	entry.SetText(d.folder)
	entry.OnChanged = widgets.GuardArg(func(typed string) { d.folder = strings.TrimSpace(typed) })
	entry.OnSubmitted = widgets.GuardArg(func(string) { d.submit() })
	return setUpRow("Backup folder", entry), entry
}

func setUpRow(name string, value fyne.CanvasObject, buttons ...fyne.CanvasObject) fyne.CanvasObject {
	const nameWidth = 100
	return widgets.HBoxGrow(style.SmallGap, 1, widgets.FixedWidth(nameWidth, widgets.Bold(name)), value, widgets.HBox(style.SmallGap, buttons...))
}

func pathLabel(path string) *widgets.Label {
	label := widgets.NewLabel(cmp.Or(path, "None chosen"), theme.ColorNameForeground)
	label.Truncate = true
	label.TruncateMiddle = true
	return label
}

// setFolder creates a missing folder of this computer, so that its disk is known.
func (d *setUpDialog) setFolder(path string) {
	err := durable.MakeFolder(path)
	if err == nil {
		data := d.state.values.Folder.Value
		d.folder = path
		d.sameDisk = diskspace.SameDisk(path, data) || diskspace.SameDisk(path, filepath.Join(data, "blobs"))
		d.inMemory = !d.sameDisk && diskspace.InMemory(path)
	}
	d.showForm(err)
}

func (d *setUpDialog) askNewFile() {
	file, err := recovery.Generate()
	if err != nil {
		d.showForm(err)
		return
	}
	d.askNewPath(file.PublicKey(""), func(path string) { d.setFile(path, file) })
}

func (d *setUpDialog) setFile(path string, newFile *recovery.File) {
	d.path = path
	d.newFile = newFile
	d.showForm(nil)
}

// forecast says which issues and risks the choices leave.
func (d *setUpDialog) forecast() string {
	var lines []string
	add := func(applies bool, line string) {
		if applies {
			lines = append(lines, line)
		}
	}

	local := d.env.Link == nil
	onRelay := d.state.onlyCopy != nil
	if d.path != "" {
		onRelay = local && recovery.OnRelay(d.path, d.state.values.Folder.Value)
	}
	inFolder, _ := filepath.Rel(d.folder, d.path) // fails unless both are chosen

	add(!local, "If the folder is on the same disk as the relay's data, Overview will not count it as protection.")
	add(local && d.sameDisk, "This folder is on the same disk as the data, so Overview will not count it as protection.")
	add(local && d.inMemory, "This folder is in memory, so a restart deletes its backups.")
	add(d.manual, "Without a schedule, Overview will not count the backups as protection.")
	add(onRelay, "Overview will ask for a copy of the recovery file away from the relay's computer, unless you have confirmed one.")
	add(d.path != "" && filepath.IsLocal(inFolder), "The recovery file is in the backup folder, so anyone who gets that disk can read the backups.")
	add(d.path == "" && !d.needsFile(), "Choose a recovery file too, so that it names this folder and opens this computer's folders.")
	add(len(d.state.elsewhere) > 0, "Overview will ask you to use the recovery file on a computer that has "+folderList(d.state.elsewhere)+".")
	return strings.Join(lines, "\n")
}

// needsFile reports whether the relay has no recovery file, and does not already back up without one.
func (d *setUpDialog) needsFile() bool {
	return d.state.recipient == "" && !hasPlan(d.state.values.BackupValues)
}

func (d *setUpDialog) submit() {
	if d.folder == "" || d.path == "" && d.needsFile() {
		d.showForm(errors.New("choose a backup folder and a recovery file"))
		return
	}

	status := text("Backing up…")
	task := shell.NewProgressTask(d.env, "", func() {})
	task.OnResize = d.env.Reload
	task.OnProgress = func(done, total uint64) { status.Set(backupProgress(done, total)) }
	task.OnFailure = func(err error) {
		if errors.Is(err, context.Canceled) {
			err = errors.New("the backup is cancelled, but its settings may be saved")
		}
		d.load(func() { d.showForm(err) })
	}

	choices := *d // after Cancel, the user can change d while the work ends
	task.Start(choices.run)
	d.Show(widgets.Page(status, task.ProgressRow), nil)
	d.CancelOnEscape(task.Cancel)
}

// run applies the choices and backs up. The schedule comes last, so that it starts no earlier backup.
func (d *setUpDialog) run(ctx context.Context, progress func(done, total uint64)) (showDone func(), err error) {
	state, err := loadKeyState(ctx, d.env) // another window may have set a key
	if err != nil {
		return nil, err
	}

	change := admin.BackupChange{BackupFolder: &d.folder}
	file := keyResult{path: d.path}
	if d.path != "" {
		if file.publicKey, err = d.saveFile(state.recipient); err != nil {
			return nil, err
		}
		change.BackupRecipient = &file.publicKey
	}
	if err := saveFolder(ctx, d.env.Owner, state.values.BackupValues, change); err != nil {
		return nil, err
	}

	if d.path != "" {
		if file, err = adoptKey(ctx, d.env, file.keyChoice, d.covers(file.publicKey)); err != nil {
			return nil, err
		}
	}
	if !d.manual && state.values.BackupEvery.Value == 0 {
		if _, err := d.env.Owner.Change(ctx, admin.Change{BackupEvery: new(format.Day)}); err != nil {
			return nil, err
		}
	}

	b, err := d.env.Owner.BackUp(ctx, "", progress)
	if err != nil {
		return nil, err
	}

	p, err := d.env.Owner.Protection(ctx, admin.ProtectionQuery{Recheck: true})
	return func() { d.showDone(b, p, file) }, err
}

// saveFile creates the recovery file if it is new, reads it, and returns its key. That key must be
// the relay's recipient, if it has one.
func (d *setUpDialog) saveFile(recipient string) (publicKey string, err error) {
	if d.newFile != nil && recipient == "" {
		recipient = d.newFile.PublicKey("")
		if err := d.newFile.Create(d.path); err != nil && !errors.Is(err, fs.ErrExist) { // an earlier attempt may have saved it
			return "", err
		}
	}

	file, err := recovery.Read(d.path)
	if err != nil {
		return "", fmt.Errorf("cannot use the recovery file: %w", err)
	}
	if recipient != "" && !file.Has(recipient) {
		mismatch := fmt.Errorf("%s exists, but does not have recovery key %s", d.path, recovery.KeyID(recipient))
		return "", cause.WithHint(mismatch, "choose another file")
	}
	return file.PublicKey(recipient), nil
}

// showDone reports the backup, and the verdict that the relay has reached after listing it.
func (d *setUpDialog) showDone(b admin.Backup, p admin.Protection, file keyResult) {
	saved := text("")
	saved.SetColored(describeSaved(b, "It is "+encryptionLabel(b)+"."))

	note := widgets.NewMessage(theme.ColorNameForeground)
	if file.path != "" {
		note.SetOrHide(file.fileNote() + " Keep it away from home. " + file.coverageNote())
	}

	done := widgets.PrimaryButton("Done", d.Close)
	d.show(done, saved, text(oneLine(p.Summary)), note, errorText(errors.Join(file.fileErr, file.recordErr, file.wrapErr)), widgets.ButtonRow(done))
}
