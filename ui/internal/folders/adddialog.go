package folders

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
	"github.com/adrg/xdg"

	"hearth/internal/base/input"
	"hearth/internal/base/wording"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// addDialog adds a folder to the relay, or joins one of the relay's.
type addDialog struct {
	screen *Screen
	dialog *widgets.PagedDialog
	job    shell.Job

	request computer.FolderRequest
	listed  int64 // the bytes on the relay of the folder to join; 0 if the relay does not list it

	renamed, taken string // the proposed directory with a number, and the one without; or empty

	selective, login     *widgets.Check
	passphrase, repeated *widgets.Entry
	note                 *widgets.Paragraph // below a new passphrase; or nil
	failure              *widgets.Paragraph
	start                *widgets.Button
	form                 *fyne.Container
}

// newAddDialog opens an empty dialog. It returns nil if another one is open.
func (v *Screen) newAddDialog(title string) *addDialog {
	d := &addDialog{screen: v, failure: widgets.NewMessage(theme.ColorNameError)}
	d.passphrase = newEntry(true, d.submit)
	d.repeated = newEntry(true, d.submit)
	d.selective = widgets.NewCheck("Choose which directories to download", func(bool) {})
	d.login = newLoginCheck()
	d.dialog = widgets.NewPagedDialog(v.window, title, 540, func() { d.job.Cancel() })
	if !d.dialog.Open() {
		return nil
	}
	return d
}

// openAddDialog offers the user's common folders that are not synced.
func (v *Screen) openAddDialog() {
	d := v.newAddDialog("Add folder")
	if d == nil {
		return
	}

	home, _ := input.Path("~") // the system may name it in place of a missing folder
	offered := []string{home}
	for _, f := range v.env.Folders.List() {
		offered = append(offered, f.Dir)
	}

	choices := widgets.VBox(2)
	for _, dir := range []string{xdg.UserDirs.Documents, xdg.UserDirs.Pictures, xdg.UserDirs.Music, xdg.UserDirs.Videos, xdg.UserDirs.Desktop} {
		if info, err := os.Stat(dir); err == nil && info.IsDir() && !slices.Contains(offered, dir) {
			offered = append(offered, dir)
			row := widgets.HBoxGrow(style.SmallGap, 2, widget.NewIcon(theme.NewPrimaryThemedResource(theme.FolderIcon())),
				widgets.Bold(printable(filepath.Base(dir))), pathLabel(shortPath(dir), style.ColorMuted))
			choices.Add(widgets.NewClickable(widgets.Padded(row, style.SmallGap, style.SmallGap), func() { d.measure(dir) }))
		}
	}

	d.dialog.Show(widgets.Page(widgets.NewLabel("Choose the folder to sync.", style.ColorMuted), choices,
		widgets.ButtonRow(d.cancelButton(), widgets.NewButton("Another folder…", d.choose))), nil)
}

// openJoinDialog joins f into dir, or proposes a new directory if dir is empty.
func (v *Screen) openJoinDialog(f computer.RelayFolder, dir string) {
	d := v.newAddDialog("Join “" + format.ShortenMiddle(printable(f.Name), format.MaxTitleLen) + "”")
	if d == nil {
		return
	}

	d.request = computer.FolderRequest{Stream: f.Stream, Join: true}
	d.listed = f.Size
	if dir == "" {
		dir = unusedDir(f.Name)
		if filepath.Base(dir) != f.Name {
			d.renamed, d.taken = dir, filepath.Join(filepath.Dir(dir), f.Name)
		}
	}
	d.measure(dir)
}

// askName starts to join a folder that the relay does not list.
func (v *Screen) askName() {
	d := v.newAddDialog("Join by name")
	if d == nil {
		return
	}

	var name *widgets.Entry
	next := func() {
		folder, err := computer.ParseRelayFolder(name.Text)
		if err != nil {
			d.showError(err)
			return
		}
		d.dialog.Close()
		v.openJoinDialog(folder, "")
	}
	name = newEntry(false, next)
	d.form = widgets.Page(
		widgets.NewParagraph("The relay does not list folders from earlier versions of Hearth. "+
			"Enter the name that Folders shows in quotes on the other computer.", style.ColorMuted),
		widgets.Field("Name", name), d.failure, widgets.ButtonRow(d.cancelButton(), widgets.PrimaryButton("Next", next)),
	)
	d.dialog.Show(d.form, name)
}

// unusedDir returns a path in the home folder that is missing or an empty directory.
func unusedDir(name string) string {
	home, _ := input.Path("~") // without one, the path is in the working folder
	dir := filepath.Join(home, name)
	for n := 2; ; n++ {
		entries, unreadable := os.ReadDir(dir)
		if _, err := os.Lstat(dir); err != nil || unreadable == nil && len(entries) == 0 {
			return dir
		}
		dir = filepath.Join(home, name+" "+strconv.Itoa(n))
	}
}

func (d *addDialog) cancelButton() *widgets.Button {
	return widgets.NewButton("Cancel", d.dialog.Close)
}

func (d *addDialog) choose() {
	if !d.job.Running() {
		widgets.FileDialog{Title: "Choose a folder, or type a new one", Path: d.request.Dir}.ChooseFolder(d.screen.window, d.measure)
	}
}

// measure shows the form for dir.
func (d *addDialog) measure(dir string) {
	env := d.screen.env
	d.request.Dir = dir
	d.failure.Hide()
	d.dialog.Show(widgets.Page(widgets.NewLabel("Measuring the folder…", style.ColorMuted), widgets.ButtonRow(d.cancelButton())), nil)
	d.job.Start(env, func(ctx context.Context) (func(), error) {
		preview, err := env.Folders.Preview(ctx, dir)
		offersLogin := d.screen.offersLogin(ctx)
		return func() {
			d.login.Hidden = !offersLogin
			d.showForm(preview)
		}, err
	}, func(err error) {
		d.failure.SetOrHide(printable(format.Error(err)))
		again := widgets.PrimaryButton("Another folder…", d.choose)
		d.dialog.Show(widgets.Page(d.failure, widgets.ButtonRow(d.cancelButton(), again)), again)
	}, func() {})
}

func (d *addDialog) showForm(p computer.FolderPreview) {
	join := d.request.Join
	color := theme.ColorNameForeground
	if join && p.Files > 0 {
		color = theme.ColorNameWarning
	}
	warnings := widgets.NewMessage(theme.ColorNameWarning)
	warnings.SetOrHide(describeWarnings(p.Warnings))
	place := widgets.HBoxGrow(style.SmallGap, 0, pathLabel(shortPath(d.request.Dir), theme.ColorNameForeground), widgets.NewButton("Change…", d.choose))
	text := describeUpload(p, join)
	moved := !join && slices.ContainsFunc(List(d.screen.env.Folders), func(f computer.Folder) bool { return f.Stream == p.Stream })
	if moved {
		text = "This computer already syncs this folder. Leave the passphrase empty to continue at this place."
	}
	d.form = widgets.Page(widgets.Field("Folder", place), widgets.NewParagraph(text, color), warnings)

	if d.request.Dir == d.renamed {
		reason := widgets.NewParagraph(printable(shortPath(d.taken))+" is not empty, so this name has a number.", style.ColorMuted)
		d.form.Add(widgets.HBoxGrow(style.SmallGap, 0, reason, widgets.NewButton("Merge instead", func() { d.measure(d.taken) })))
	}
	if d.listed > 0 {
		text := "Encrypted, and with its earlier versions, it takes " + size(d.listed) + " on the relay."
		d.form.Add(widgets.VBox(2, widgets.NewParagraph(text, style.ColorMuted), d.selective))
	}

	fields := widgets.VBox(style.SmallGap, widgets.Field("Passphrase", d.passphrase))
	if join {
		d.start = widgets.PrimaryButton("Join", d.submit)
		d.form.Add(fields)
	} else {
		d.start = widgets.PrimaryButton("Add", d.submit)
		d.offerJoin(p.Existing)
		fields.Add(widgets.Field("Repeat", d.repeated))
		d.form.Add(fields)
		if !moved {
			d.note = passphraseNote(d.passphrase, func() { d.showError(nil) })
			d.form.Add(d.note)
		}
	}

	useFile := widgets.NewButton("Use the recovery file…", d.chooseRecoveryFile)
	useFile.Hidden = !join

	d.form.Add(d.login)
	d.form.Add(d.failure)
	d.form.Add(widgets.HBoxGrow(style.SmallGap, 1, useFile, widgets.ButtonRow(d.cancelButton(), d.start)))
	d.dialog.Show(d.form, d.passphrase)
}

// offerJoin points to the relay's folder in a stream, if there is one.
func (d *addDialog) offerJoin(stream string) {
	for _, f := range joinable(d.screen.env.Folders) {
		if f.Stream == stream {
			d.start.Text = "Add separately"
			d.form.Add(widgets.Notice("The relay already has “"+printable(f.Name)+"”.", theme.ColorNameForeground,
				"Join it to share the files, or add this folder as a separate one.", widgets.NewButton("Join…", func() {
					d.dialog.Close()
					d.screen.openJoinDialog(f, d.request.Dir)
				})))
		}
	}
}

func describeUpload(p computer.FolderPreview, join bool) string {
	size := size(p.Bytes) + " in " + format.Plural(p.Files, "file", "files")
	text := "The first sync uploads up to " + size + "."
	switch {
	case p.Files == 0 && join:
		return "The files are downloaded into this folder."
	case p.Files == 0:
		text = "There is nothing to upload yet."
	case join:
		text = "This folder already holds " + size + ". Its contents are merged and appear on the other computers."
	}
	if p.Skipped > 0 {
		text += " Hearth skips " + format.Plural(p.Skipped, "item", "items") + " (symbolic links, or oversized or unreadable files)."
	}
	return text + " The relay keeps earlier versions until you delete them."
}

// describeWarnings shortens the warnings, so that the dialog fits a small window.
func describeWarnings(warnings string) string {
	lines := strings.Split(warnings, "\n")
	for i, line := range lines {
		lines[i] = wording.Sentence(format.Shorten(printable(line), format.MaxNotificationLen))
	}
	if more := len(lines) - firstRows; more > 0 {
		lines = append(lines[:firstRows], "And "+format.Number(more)+" more.")
	}
	return strings.Join(lines, "\n")
}

func (d *addDialog) submit() {
	if d.job.Running() {
		return
	}
	if !d.request.Join && d.passphrase.Text != d.repeated.Text {
		d.showError(errors.New("enter the same passphrase twice"))
		return
	}
	request := d.request
	request.Passphrase = d.passphrase.Text

	// The log of an unlisted folder holds all its content, so the dialog does not wait for it.
	if d.listed > 0 {
		d.join(func(ctx context.Context, choose computer.Chooser) error {
			return d.screen.env.Folders.Join(ctx, request, choose)
		})
		return
	}

	d.start.Disable()
	d.showError(nil)
	d.job.Start(d.screen.env, func(ctx context.Context) (func(), error) {
		return d.finish, d.screen.env.Folders.Add(ctx, request)
	}, d.showError, d.start.Enable)
}

// join shows the folder's directories first, if the user has asked for them or they do not fit.
func (d *addDialog) join(join joinFunc) {
	choose := stopIfTooLarge
	if d.selective.Checked {
		choose = stopAlways
	}

	env := d.screen.env
	d.dialog.Show(widgets.Page(widgets.NewLabel("Reading the list of files…", style.ColorMuted), widgets.ButtonRow(d.cancelButton())), nil)
	d.job.Start(env, func(ctx context.Context) (func(), error) {
		err := join(ctx, choose)
		if stopped, ok := errors.AsType[choiceError](err); ok {
			page := &joinPage{
				env: env, dialog: d.dialog, job: &d.job, listing: stopped.listing, join: join,
				onBack: func() { d.showError(nil) }, onJoined: d.finish,
			}
			return page.show, nil
		}
		return d.finish, err
	}, d.showError, func() {})
}

// finish closes the dialog after the folder was added.
func (d *addDialog) finish() {
	d.dialog.Close()
	d.screen.applyLogin(d.login)
}

func (d *addDialog) showError(err error) {
	if d.note != nil && errors.Is(err, input.ErrShortPassphrase) {
		d.note.Set(newPassphraseNote) // the error repeats its warning
	}

	d.failure.SetOrHide(format.Error(err))
	d.dialog.Show(d.form, d.passphrase)
}

func newEntry(secret bool, submit func()) *widgets.Entry {
	e := widgets.NewEntry()
	e.Password = secret
	e.OnSubmitted = widgets.GuardArg(func(string) { submit() })
	return e
}
