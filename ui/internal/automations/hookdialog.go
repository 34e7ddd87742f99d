package automations

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// defaultHookStream lets a new user create a hook with only a name.
const defaultHookStream = "home"

const shareHint = "Other computers cannot reach this relay. For one of them, share the relay under Devices, then remove this hook and start again."

// hookDialog asks for a hook's settings, then shows its URL.
type hookDialog struct {
	env    *shell.Env
	dialog *widgets.PagedDialog
	busy   bool

	name, stream, eventType, space, rate     *widgets.Entry
	typeField, typeHeader, idField, idHeader *widgets.Entry
	allowHTTP                                *widgets.Check
	failure                                  *widgets.Paragraph
	form                                     *fyne.Container
}

func openHookDialog(env *shell.Env, w fyne.Window) {
	d := &hookDialog{
		env: env, dialog: widgets.NewPagedDialog(w, "New hook", 560, env.Reload),
		failure: widgets.NewMessage(theme.ColorNameError),
	}
	if !d.dialog.Open() {
		return
	}
	d.name, d.stream, d.eventType = d.entry("The sender, such as nightly job"), d.entry(defaultHookStream), d.entry("Same as the name")
	warning := widgets.NewMessage(theme.ColorNameWarning)
	warning.Set(admin.HookHTTPWarning)
	d.allowHTTP = widgets.NewCheck("Allow plain HTTP from the local network, for small devices", func(on bool) {
		warning.Hidden = !on
		d.showForm()
	})
	options := d.newOptions()
	more := widgets.NewCheck("More options", func(on bool) {
		options.Hidden = !on
		d.showForm()
	})
	d.form = widgets.Page(
		widgets.VBox(style.SmallGap, widgets.Field("Name", d.name), widgets.Field("Stream", d.stream), widgets.Field("Event type", d.eventType)),
		widgets.VBox(0, d.allowHTTP, warning, more, options),
		d.failure,
		widgets.ButtonRow(widgets.NewButton("Cancel", d.dialog.Close), widgets.PrimaryButton("Create hook", d.create)),
	)
	d.showForm()
}

// newOptions returns the rarely needed fields, hidden.
func (d *hookDialog) newOptions() *fyne.Container {
	d.typeField, d.typeHeader = d.entry("Field, such as status"), d.entry("Such as X-Event")
	d.idField, d.idHeader = d.entry("Field, such as order.id"), d.entry("Such as Webhook-Id")
	d.space, d.rate = d.entry(format.DefaultSpace), d.entry(strconv.Itoa(admin.DefaultHookRate)+" requests per minute")
	options := container.NewGridWithColumns(2,
		widgets.Field("Type from", d.typeField), widgets.Field("or header", d.typeHeader),
		widgets.Field("ID from", d.idField), widgets.Field("or header", d.idHeader),
		widgets.Field("Rate limit", d.rate),
	)
	if slices.ContainsFunc(d.env.Keys, func(k admin.Key) bool { return k.Space != format.DefaultSpace }) {
		options.Add(widgets.Field("Space", d.space))
	}
	options.Hidden = true
	return options
}

func (d *hookDialog) entry(placeholder string) *widgets.Entry {
	e := widgets.NewEntry()
	e.SetPlaceHolder(placeholder)
	e.OnSubmitted = widgets.GuardArg(func(string) { d.create() })
	return e
}

func (d *hookDialog) showForm() { d.dialog.Show(d.form, d.name) }

func (d *hookDialog) spec() (admin.HookSpec, error) {
	text := func(e *widgets.Entry) string { return strings.TrimSpace(e.Text) }
	rate, err := strconv.ParseUint(cmp.Or(text(d.rate), strconv.Itoa(admin.DefaultHookRate)), 10, 32)
	if err != nil || rate == 0 {
		return admin.HookSpec{}, errors.New("invalid rate limit: enter the number of requests per minute, such as 60")
	}
	return admin.HookSpec{
		Name: text(d.name), Space: text(d.space), Stream: cmp.Or(text(d.stream), defaultHookStream), Type: text(d.eventType),
		TypeField: text(d.typeField), TypeHeader: text(d.typeHeader), IDField: text(d.idField), IDHeader: text(d.idHeader),
		Rate: uint32(rate), AllowHTTP: d.allowHTTP.Checked,
	}, nil
}

func (d *hookDialog) create() {
	if d.busy {
		return
	}
	spec, err := d.spec()
	if err != nil {
		d.fail(err)
		return
	}
	d.busy = true
	d.env.RunAsync(func(ctx context.Context) (func(), error) {
		hook, err := d.env.Owner.AddHook(ctx, spec)
		info := shareInfo(ctx, d.env, hook)
		return func() { d.showURL(hook, info.CA) }, err
	}, d.fail)
}

func (d *hookDialog) fail(err error) {
	d.busy = false
	d.failure.SetOrHide(format.Error(err))
	d.showForm()
}

// showURL reopens the dialog if necessary, because the URL cannot be shown later.
func (d *hookDialog) showURL(hook admin.NewHook, ca string) {
	d.dialog.Open()
	url := widgets.Mono(hook.URL)
	url.Truncate = true
	copyButton := func(label, text string) *widgets.Button {
		var b *widgets.Button
		b = widgets.NewCopyButton(label, func() string {
			widgets.WindowOf(b).Canvas().Focus(b) // a pressed button drops the focus, so Tab would return to it
			return text
		}).Button
		return b
	}
	copyURL := copyButton("Copy URL", hook.URL)
	buttons := widgets.HBox(style.SmallGap, copyURL)
	if hook.LocalURL != "" && hook.LocalURL != hook.URL {
		buttons.Add(copyButton("Copy for this computer", hook.LocalURL))
	}
	if ca != "" {
		buttons.Add(copyButton("Copy CA certificate", ca))
	}
	page := widgets.Page(
		widgets.NewParagraph("Paste this address into the sender's webhook settings, or call it with curl. "+
			"Keep it secret, and save it now: it is not shown again.", theme.ColorNameForeground),
		url, buttons,
		widgets.NewParagraph("A job can add /fail to the address to report a failure.", style.ColorMuted),
	)
	switch {
	case hook.URL == hook.LocalURL:
		page.Add(widgets.NewParagraph(shareHint, style.ColorMuted))
	case strings.HasPrefix(hook.URL, "https://hearth-"):
		page.Add(widgets.NewParagraph("The sender must resolve .local names and trust the CA certificate. "+
			"If it cannot, create a hook that allows plain HTTP.", style.ColorMuted))
	}
	page.Add(widgets.ButtonRow(widgets.PrimaryButton("Done", d.dialog.Close)))
	d.dialog.Show(page, copyURL)
}
