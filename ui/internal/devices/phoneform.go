package devices

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"golang.org/x/text/unicode/norm"

	"hearth/relay/admin/computer"
	"hearth/relay/admin/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	encryptedLabel = "Encrypted (HTTPS)"
	encryptedNote  = "The browser warns about the certificate. An iPhone may then play no video, and apps such as Obsidian may not connect."
	plainLabel     = "Plain HTTP"
	plainNote      = "For those phones and apps. " + computer.PlainHTTPWarning

	// folderListHeight fits three and a half folders, which shows that a longer list scrolls.
	folderListHeight = 120

	// maxFolderLen is the number of characters of a path that fit beside its checkbox.
	maxFolderLen = 44
)

// phoneForm asks what a phone may do.
type phoneForm struct {
	name             *widgets.Entry
	dirs             []string
	checks           []*widgets.Check // for each of dirs
	readOnly         *widgets.Check
	encrypted, plain *widgets.Check // radio buttons
}

// showForm shows the form for an existing phone, or for a new one if old has no name.
func (d *phoneDialog) showForm(old computer.PhoneRequest) {
	f := &phoneForm{name: widgets.NewEntry(), readOnly: widgets.NewCheck("Read-only", func(bool) {})}
	for _, folder := range d.env.Folders.List() {
		f.dirs = append(f.dirs, folder.Dir)
	}
	if len(f.dirs) == 0 {
		d.showResult(
			paragraph("A phone opens folders that this computer syncs. Add or join a folder first."),
			widgets.PrimaryButton("Go to Folders", func() {
				d.dialog.Close()
				d.env.Navigate(shell.Link{To: shell.ToSyncedFolders})
			}),
		)
		return
	}

	failure := widgets.NewMessage(theme.ColorNameError)
	kept := paragraph("Its browser and passwords stay valid. If the phone is lost, revoke it instead.")
	kept.Hidden = old.Name == ""
	page := widgets.Page(kept, f.build(old), failure)

	fail := func(err error) {
		failure.SetOrHide(format.Error(err))
		d.dialog.Show(page, f.name)
	}
	submit := func() {
		r, err := f.request()
		if err != nil {
			fail(err)
			return
		}
		d.run(func(context.Context) (func(), error) {
			code, err := d.save(r, old.Name == "")
			return func() { d.showCode(r, code, "") }, err
		}, fail)
	}

	f.name.OnSubmitted = widgets.GuardArg(func(string) { submit() })
	page.Add(widgets.ButtonRow(widgets.NewButton("Cancel", d.dialog.Close), widgets.PrimaryButton("Save and show code", submit)))
	d.dialog.Show(page, f.name)
}

// save refuses a new phone with a name that is taken, because the other phone would get its folders.
func (d *phoneDialog) save(r computer.PhoneRequest, isNew bool) (computer.PhoneCode, error) {
	phones, err := d.phones.Phones()
	if err != nil {
		return computer.PhoneCode{}, err
	}

	taken := slices.ContainsFunc(phones, func(p computer.Phone) bool { return strings.EqualFold(p.Name, r.Name) })
	if isNew && taken {
		return computer.PhoneCode{}, fmt.Errorf("“%s” exists. If it is lost, revoke it first. For a new code, choose More in its row", r.Name)
	}
	return d.phones.AddPhone(r)
}

// build returns the fields with the values of old. A new phone has no transport, because neither
// suits everyone.
func (f *phoneForm) build(old computer.PhoneRequest) fyne.CanvasObject {
	folders := widgets.VBox(0)
	for _, dir := range f.dirs {
		check := widgets.NewCheck(format.ShortenMiddle(render.Line(dir, len(dir)), maxFolderLen), func(bool) {})
		check.Checked = slices.Contains(old.Dirs, dir) || old.Name == "" && len(f.dirs) == 1
		f.checks = append(f.checks, check)
		folders.Add(check)
	}

	f.name.SetPlaceHolder("Such as Anna's phone")
	f.readOnly.Checked = old.ReadOnly
	transports := widgets.NewRadioButtons([]string{encryptedLabel, plainLabel}, func(int) {})
	f.encrypted, f.plain = transports[0], transports[1]
	if old.Name != "" {
		f.name.SetText(old.Name)
		f.name.Disable()
		f.encrypted.SetChecked(true)
	}
	if old.HTTP {
		f.plain.SetChecked(true)
	}

	return widgets.VBox(style.SmallGap,
		widgets.Field("Name", f.name),
		widgets.Field("Folders", widgets.ScrolledUpTo(folderListHeight, folders)),
		widgets.Field("Access", f.readOnly),
		widgets.VBox(0, widgets.HBoxLeft(f.encrypted), indented(widgets.NewParagraph(encryptedNote, style.ColorMuted))),
		widgets.VBox(0, widgets.HBoxLeft(f.plain), indented(widgets.NewParagraph(plainNote, theme.ColorNameWarning))),
	)
}

// indented aligns a note with the label of a radio button.
func indented(o fyne.CanvasObject) fyne.CanvasObject {
	return widgets.NewContainer(widgets.LeftMargin(26), o)
}

// request returns the input, or an error that names what is missing.
func (f *phoneForm) request() (computer.PhoneRequest, error) {
	name := norm.NFC.String(strings.TrimSpace(f.name.Text)) // as the list will have it
	r := computer.PhoneRequest{Name: name, ReadOnly: f.readOnly.Checked, HTTP: f.plain.Checked}
	for i, check := range f.checks {
		if check.Checked {
			r.Dirs = append(r.Dirs, f.dirs[i])
		}
	}

	switch {
	case r.Name == "":
		return r, errors.New("enter a name for the phone")
	case len(r.Dirs) == 0:
		return r, errors.New("choose at least one folder")
	case !r.HTTP && !f.encrypted.Checked:
		return r, errors.New("choose Encrypted or Plain HTTP")
	}
	return r, nil
}
