package devices

import (
	"context"
	"path/filepath"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/durable"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// showKeyForm asks for the details of a key for an app that cannot use a pairing code.
func (d *AddDialog) showKeyForm() {
	d.setStep(stepKey)
	d.dialog.SetTitle("Key for a local app")
	if d.onNetwork() {
		d.dialog.SetTitle("Other apps")
	}

	name, failure := widgets.NewEntry(), widgets.NewMessage(theme.ColorNameError)
	name.SetPlaceHolder("Such as Notes app")
	page := widgets.Page(
		paragraph("Create an access key for an app that connects to this relay directly."),
		widgets.VBox(style.SmallGap, widgets.Field("Name", name), d.permissions.content),
		failure,
	)
	busy := false
	create := func() {
		if busy {
			return
		}
		busy = true
		d.createKey(strings.TrimSpace(name.Text), func(err error) {
			busy = false
			failure.SetOrHide(format.Error(err))
			if d.step == stepKey {
				d.dialog.Show(page, name)
			}
		})
	}
	name.OnSubmitted = widgets.GuardArg(func(string) { create() })
	page.Add(widgets.ButtonRow(widgets.NewButton("Back", d.start), widgets.PrimaryButton("Create key", create)))
	d.dialog.Show(page, name)
}

func (d *AddDialog) createKey(name string, onError func(error)) {
	p, onNetwork := d.permissions.request(), d.onNetwork()
	var info admin.ShareInfo
	if len(d.status.URLs) > 0 {
		info.URL = d.status.URLs[0]
	}
	d.env.RunAsync(func(ctx context.Context) (_ func(), err error) {
		if onNetwork {
			if info, err = d.env.Owner.ShareInfo(ctx); err != nil {
				return nil, err
			}
		}
		key, err := d.env.Owner.AddKey(ctx, admin.KeyRequest{Name: name, Space: p.Space, Access: p.Access})
		return func() { d.showKey(key, info) }, err
	}, onError)
}

// showKey reopens the dialog if necessary, because the key cannot be shown later.
func (d *AddDialog) showKey(key admin.NewKey, info admin.ShareInfo) {
	d.dialog.Open()
	d.setStep(stepKey)
	page := widgets.Page(
		paragraph("Enter the address and access key of “"+key.Name+"” in the app. Copy the key now: it is not shown again."),
		widgets.VBox(0,
			widgets.Field("Address", widgets.CopyableWrapped(info.URL)),
			widgets.Field("Key", widgets.CopyableWrapped(key.Secret)),
		),
	)
	if info.CA != "" {
		page.Add(widgets.NewParagraph(
			"The device must also trust this relay's CA certificate, which is valid only for the relay's own host name.",
			style.ColorMuted,
		))
		page.Add(d.certificateButtons(info.CA))
	}
	page.Add(widgets.ButtonRow(widgets.PrimaryButton("Done", d.Close)))
	d.dialog.Show(page, nil)
}

// certificateButtons returns a row that copies or saves the CA certificate, which is in PEM format.
func (d *AddDialog) certificateButtons(ca string) fyne.CanvasObject {
	saved := widgets.NewLabel("", theme.ColorNameSuccess)
	saved.Truncate = true
	write := func(path string) {
		saved.Set("")
		d.env.RunAsync(func(context.Context) (func(), error) {
			err := durable.WriteFile(path, []byte(ca))
			return func() { saved.Set("Saved " + filepath.Base(path)) }, err
		}, func(err error) {
			widgets.ShowError(d.window, "Cannot save the CA certificate", shell.WriteError(path, err))
		})
	}

	file := widgets.FileDialog{Title: "Save CA certificate", Path: "hearth-ca.crt", Extensions: []string{".crt", ".pem"}}
	save := widgets.NewButton("Save CA certificate…", func() { file.Save(d.window, write) })
	copyText := widgets.NewCopyButton("Copy CA certificate", func() string { return ca })
	return widgets.HBoxGrow(style.SmallGap, 2, copyText.Button, save, saved)
}
