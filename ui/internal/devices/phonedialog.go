package devices

import (
	"context"
	"fmt"
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/wake"
	"hearth/internal/base/wording"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// pairingPollInterval is how often the dialog checks whether its code has been used.
const pairingPollInterval = time.Second

// firewallHelpHeight keeps the dialog within a small screen. A longer command scrolls.
const firewallHelpHeight = 150

// phoneDialog adds or changes a phone, and shows its QR code or a password.
type phoneDialog struct {
	env    *shell.Env
	window fyne.Window
	phones computer.Phones

	dialog *widgets.PagedDialog
	cancel func() // stops watching the code
}

// newPhoneDialog returns a closed dialog, or nil if the program serves no phones.
func newPhoneDialog(env *shell.Env, w fyne.Window) *phoneDialog {
	if env.Phones == nil {
		return nil
	}
	return &phoneDialog{env: env, window: w, phones: env.Phones, cancel: func() {}}
}

// open reports false if a dialog is already open.
func (d *phoneDialog) open(title string) bool {
	dialog := widgets.NewPagedDialog(d.window, title, 560, func() {
		d.cancel()
		d.env.Reload()
	})
	if !dialog.Open() {
		return false
	}

	d.dialog = dialog
	return true
}

func (d *phoneDialog) add() {
	if d.open("Add phone") {
		d.showForm(computer.PhoneRequest{})
	}
}

func (d *phoneDialog) change(r computer.PhoneRequest) {
	if d.open("Change phone or get a new code") {
		d.showForm(r)
	}
}

// run calls work in the background. Meanwhile the dialog has no button to press twice.
func (d *phoneDialog) run(work func(context.Context) (func(), error), onError func(error)) {
	d.dialog.Show(paragraph("Saving…"), nil)
	d.dialog.CancelOnEscape(func() {})
	d.env.RunAsync(work, onError)
}

func (d *phoneDialog) showError(err error) {
	d.showResult(widgets.NewParagraph(format.Error(err), theme.ColorNameError))
}

// showResult shows a text above a Close button and further buttons.
func (d *phoneDialog) showResult(text fyne.CanvasObject, buttons ...fyne.CanvasObject) {
	buttons = slices.Insert(buttons, 0, fyne.CanvasObject(widgets.NewButton("Close", d.dialog.Close)))
	d.dialog.Show(widgets.Page(text, widgets.ButtonRow(buttons...)), nil)
}

// showCode shows a QR code with the phone's problem, if any, until the code is used or expires.
func (d *phoneDialog) showCode(r computer.PhoneRequest, code computer.PhoneCode, problem string) {
	image := widgets.NewQRCode()
	widgets.SetQRCode(image, code.URL)

	steps := widgets.VBox(style.SmallGap, paragraph("On a phone in this network, scan the code with the camera and open its link."))
	if r.HTTP {
		steps.Add(widgets.NewParagraph(computer.PlainHTTPWarning, theme.ColorNameWarning))
	} else {
		steps.Add(paragraph("If the browser warns about the certificate, choose to continue."))
	}
	until := code.Expires.Local().Format(format.ClockLayout)
	steps.Add(widgets.NewParagraph("Valid once, until "+until+". If nothing loads, check this computer's firewall.", style.ColorMuted))

	failure := widgets.NewMessage(theme.ColorNameError)
	failure.SetOrHide(wording.Sentence(problem))
	copyLink := widgets.NewCopyButton("Copy link", func() string { return code.URL })
	page := widgets.Page(widgets.HBoxGrow(style.Gap, 1, image, steps), failure)
	buttons := []fyne.CanvasObject{copyLink.Button}

	if code.FirewallTodo != "" {
		page.Add(firewallHelp(code))
	}
	if code.FirewallCommand != "" {
		copyCommand := widgets.NewCopyButton("Copy command", func() string { return code.FirewallCommand })
		buttons = append(buttons, copyCommand.Button)
	}
	d.showResult(page, buttons...)

	d.watch(r, code, problem)
}

// firewallHelp shows how to let a phone through this computer's firewall.
func firewallHelp(code computer.PhoneCode) fyne.CanvasObject {
	help := widgets.VBox(style.SmallGap, paragraph(code.FirewallTodo))
	if code.FirewallCommand != "" {
		help.Add(widgets.CommandCard(code.FirewallCommand))
	}
	return widgets.ScrolledUpTo(firewallHelpHeight, help)
}

// watch updates the dialog when the code is used or expires, or the problem changes.
func (d *phoneDialog) watch(r computer.PhoneRequest, code computer.PhoneCode, problem string) {
	dialog := d.dialog
	d.cancel = d.env.RunCancellable(func(ctx context.Context) (func(), error) {
		p, err := d.awaitChange(ctx, r.Name, code.Expires, problem)
		return func() {
			switch {
			case !dialog.IsOpen():
			case !p.CodeUnused:
				text := "“" + r.Name + "” is connected. Bookmark the page on the phone. It also has the steps for WebDAV apps."
				d.showResult(widgets.NewParagraph(text, theme.ColorNameSuccess))
			case p.Problem != problem:
				d.showCode(r, code, p.Problem)
			default:
				d.showResult(paragraph("The code has expired."), widgets.PrimaryButton("New code…", func() { d.showForm(r) }))
			}
		}, err
	}, func(err error) {
		if dialog.IsOpen() {
			d.showError(err)
		}
	})
}

func (d *phoneDialog) awaitChange(ctx context.Context, name string, expires time.Time, problem string) (computer.Phone, error) {
	for {
		phones, err := d.phones.Phones()
		if err != nil {
			return computer.Phone{}, err
		}
		i := slices.IndexFunc(phones, func(p computer.Phone) bool { return p.Name == name })
		if i < 0 {
			return computer.Phone{}, fmt.Errorf("“%s” has been revoked", name)
		}

		p := phones[i]
		if !p.CodeUnused || p.Problem != problem || !d.env.Now().Before(expires) {
			return p, nil
		}

		if !wake.Sleep(ctx, pairingPollInterval) {
			return p, ctx.Err()
		}
	}
}

// newPassword creates a password for apps, and shows it.
func (d *phoneDialog) newPassword(p computer.Phone) {
	if d.open("New password for apps") {
		d.run(func(context.Context) (func(), error) {
			login, err := d.phones.NewPhonePassword(p.Name)
			return func() { d.showLogin(login, p.HTTP) }, err
		}, d.showError)
	}
}

func (d *phoneDialog) showLogin(login computer.PhoneLogin, plain bool) {
	fields := widgets.VBox(0, widgets.Field("Address", widgets.Copyable(widgets.Mono(login.URL))))
	page := widgets.Page(paragraph("Choose WebDAV in the app, and enter these. The password is not shown again. Earlier ones stay valid."), fields)
	if login.LocalURL != "" {
		fields.Add(widgets.Field("By name", widgets.Copyable(widgets.Mono(login.LocalURL))))
		page.Add(paragraph(computer.LocalURLAdvice))
	}

	fields.Add(widgets.Field("User", widgets.Copyable(widgets.Mono(login.User))))
	fields.Add(widgets.Field("Password", widgets.Copyable(widgets.Mono(login.Password))))
	if plain {
		page.Add(widgets.NewParagraph(computer.PlainHTTPWarning+" Limit the app to your home Wi-Fi.", theme.ColorNameWarning))
	}
	d.showResult(page)
}
