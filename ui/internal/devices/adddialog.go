package devices

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// codeFrameHeight is the room for the title, the buttons and the margins around the code page.
const codeFrameHeight = 130

const addTitle = "Add device"

// codePageHeight has room for the result of the network test, which arrives seconds after the code.
// The page scrolls instead of growing, so that no control moves under the pointer.
const codePageHeight = 440

// AddDialog pairs another Hearth with a code, or creates a key for another app. Closing it
// cancels the code.
type AddDialog struct {
	env         *shell.Env
	window      fyne.Window
	testNetwork func()
	status      admin.Overview

	dialog      *widgets.PagedDialog
	step        step
	source      *codeSource
	permissions *permissionForm
	codePage    *codePage
	codeFrame   fyne.CanvasObject // codePage above the buttons
	obstacles   *obstacleList
	phone       *phoneDialog // nil if the program serves no phones
}

// step identifies the page that an AddDialog shows.
type step int

const (
	stepClosed step = iota
	stepShare
	stepCode
	stepPaired
	stepKey
)

// NewAddDialog returns a closed dialog. testNetwork shows the network test above it, so that
// the code stays valid.
func NewAddDialog(env *shell.Env, w fyne.Window, testNetwork func()) *AddDialog {
	d := &AddDialog{env: env, window: w, testNetwork: testNetwork, phone: newPhoneDialog(env, w)}
	d.dialog = widgets.NewPagedDialog(w, addTitle, 560, func() { d.setStep(stepClosed) })
	d.source = newCodeSource(env, d.showPairing)
	d.obstacles = newObstacleList(env, d.showPairing)
	return d
}

// Open shows the dialog unless a dialog is already open.
func (d *AddDialog) Open() {
	if d.dialog.Open() {
		d.permissions = newPermissionForm(d.env.Keys, d.renewCode)
		d.start()
	}
}

// Close hides the dialog if it is open.
func (d *AddDialog) Close() { d.dialog.Close() }

// NeedsPolling reports whether the dialog shows a code, which expires without a signal.
func (d *AddDialog) NeedsPolling() bool { return d.step == stepCode }

// Update sets the relay's status and checks whether a device has paired.
func (d *AddDialog) Update(o admin.Overview) {
	networkChanged := !slices.Equal(problem.Obstacles(o, nil), problem.Obstacles(d.status, nil)) || !slices.Equal(o.URLs, d.status.URLs)
	d.status = o
	if d.step == stepShare && d.onNetwork() || d.step == stepCode && !d.onNetwork() {
		d.start()
		return
	}

	if d.step == stepCode && networkChanged {
		d.obstacles.startTest()
		d.showPairing()
	}
	d.source.poll()
}

func (d *AddDialog) onNetwork() bool { return d.status.Shared || d.status.Open }

// setStep cancels the code and the network test of the previous step.
func (d *AddDialog) setStep(s step) {
	d.step = s
	d.source.request(nil)
	d.obstacles.reset()
}

// start shows a new code, or asks to turn on sharing first.
func (d *AddDialog) start() {
	d.dialog.SetTitle(addTitle)
	if !d.onNetwork() {
		d.askToShare()
		return
	}
	d.step = stepCode
	d.codePage = newCodePage(d.permissions.content, d.obstacles.content, d.renewCode, d.showPairing)
	height := min(codePageHeight, d.window.Canvas().Size().Height-codeFrameHeight)
	d.codeFrame = widgets.Page(widgets.NewContainer(widgets.FixedHeight(height), widgets.Scrolled(d.codePage.content)), widgets.ButtonRow(
		widgets.NewButton("Test the network", d.testNetwork),
		d.phoneButton(),
		widgets.NewButton("Other apps…", d.showKeyForm),
		widgets.NewButton("Close", d.Close),
	))

	d.renewCode()
	d.obstacles.startTest()
}

// phoneButton leads to the dialog for phones, which need neither sharing nor a pairing code.
func (d *AddDialog) phoneButton() fyne.CanvasObject {
	add := widgets.NewButton(addPhoneLabel, func() {
		d.Close()
		d.env.Navigate(shell.Link{To: shell.ToDevices})
		d.phone.add()
	})
	add.Hidden = d.phone == nil
	return add
}

func (d *AddDialog) askToShare() {
	d.setStep(stepShare)
	failure := widgets.NewMessage(theme.ColorNameError)
	page := widgets.Page(
		paragraph("Other computers can connect once you share this relay on your network. Each needs its own access key, and its traffic is encrypted. "+
			shell.NameVisibleNote),
		failure,
	)
	share := widgets.PrimaryButton("Start sharing", func() {
		// On success, the reload that follows calls Update.
		d.env.ChangeSettings(admin.Change{Share: new(true)}, func(admin.Values, string) {}, func(err error) {
			failure.SetOrHide(format.Error(err))
			if d.step == stepShare {
				d.dialog.Show(page, nil)
			}
		})
	})
	page.Add(widgets.ButtonRow(d.phoneButton(), widgets.NewButton("Key for a local app…", d.showKeyForm), widgets.NewButton("Cancel", d.Close), share))
	d.dialog.Show(page, nil)
}

func (d *AddDialog) renewCode() {
	if d.step == stepCode {
		request := d.permissions.request()
		request.Admin = d.codePage.admin.Checked
		d.source.request(&request)
		d.showPairing()
	}
}

func (d *AddDialog) showPairing() {
	if d.step != stepCode {
		return
	}
	p := d.source.current()
	if p.State != admin.PairingDone {
		d.codePage.show(d.source, d.status, d.env.Now())
		d.obstacles.show(d.status)
		d.dialog.Show(d.codeFrame, nil)
		return
	}
	d.showPaired(p)
}

// showPaired says that the device is connected. The evidence is the device's use of the code, since the last poll.
func (d *AddDialog) showPaired(p admin.Pairing) {
	d.setStep(stepPaired)
	rights := "It has " + format.Access(p.Access) + " access"
	switch {
	case p.Admin:
		rights = "It is an administrator"
	case p.Space != format.DefaultSpace:
		rights += " to the space “" + p.Space + "”"
	}

	done := widgets.PrimaryButton("Close", d.Close)
	d.dialog.Show(widgets.Page(
		widgets.NewParagraph("“"+p.Device+"” is connected.", theme.ColorNameSuccess),
		widgets.NewParagraph(rights+". The code is used up. You can rename or revoke the device on the Devices screen.", style.ColorMuted),
		widgets.ButtonRow(widgets.NewButton("Add another", d.start), done),
	), nil)
}
