package devices

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/discovery/locate"
	"hearth/internal/connect/pairing"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// maxRelayOptions bounds the list of relays, because announcements are untrusted.
	maxRelayOptions = 12

	otherRelayLabel = "Search, or enter an address"
)

// ConnectDialog asks for a pairing code and connects to the relay that issued it.
type ConnectDialog struct {
	env      *shell.Env
	link     computer.Link
	window   fyne.Window
	onSwitch func()
	cancel   context.CancelFunc // nil unless connecting
	confirm  bool               // the user has yet to agree to stop the local relay
	chosen   AnnouncedRelay     // zero if the user has chosen none

	dialog        *widgets.PagedDialog
	relay         *widgets.DropDown
	code, address *widgets.Entry
	addressField  fyne.CanvasObject
	failure       *widgets.Paragraph
	form          fyne.CanvasObject
}

// NewConnectDialog returns a closed dialog. It calls onSwitch after every attempt, because
// even a failed one can replace the [admin.Owner]. env must outlive that switch.
func NewConnectDialog(env *shell.Env, link computer.Link, w fyne.Window, onSwitch func()) *ConnectDialog {
	d := &ConnectDialog{env: env, link: link, window: w, onSwitch: onSwitch}
	d.dialog = widgets.NewPagedDialog(w, "Connect to my Hearth", 520, func() {
		if d.cancel != nil {
			d.cancel()
		}
	})
	return d
}

// Open shows the dialog unless a dialog is open or a cancelled attempt has not ended yet.
// relayInUse reports whether connecting would stop a relay that holds anything. The user can
// choose among the announced relays; chosen is one of them, or nil.
func (d *ConnectDialog) Open(relayInUse bool, announced []AnnouncedRelay, chosen *AnnouncedRelay) {
	if d.cancel != nil || !d.dialog.Open() {
		return
	}
	d.confirm = relayInUse
	if d.link.State().Status != computer.LinkOff {
		d.dialog.SetTitle("Pair again")
	}

	d.code = d.newEntry("Eight digits, or the long code")
	d.code.TextStyle.Monospace = true
	d.address = d.newEntry("Optional: HOST:PORT, if the relay is not found")
	d.addressField = widgets.Field("Address", d.address)
	d.failure = widgets.NewMessage(theme.ColorNameError)
	d.form = widgets.Page(
		paragraph("In Hearth on the relay's computer, choose “Add device”. On a NAS, run “hearth pair --admin”. Enter the code that it shows."),
		widgets.VBox(style.SmallGap, d.newRelayField(announced, chosen), widgets.Field("Code", d.code), d.addressField),
		d.failure,
		widgets.ButtonRow(widgets.NewButton("Cancel", d.Close), widgets.PrimaryButton("Connect", d.submit)),
	)
	d.showForm(nil)
}

// newRelayField returns the list of announced relays, which is hidden if it is empty.
func (d *ConnectDialog) newRelayField(announced []AnnouncedRelay, chosen *AnnouncedRelay) fyne.CanvasObject {
	var options []widgets.Option[AnnouncedRelay]
	for _, r := range announced[:min(len(announced), maxRelayOptions)] {
		options = append(options, widgets.Option[AnnouncedRelay]{Value: r, Name: r.Label()})
	}
	options = append(options, widgets.Option[AnnouncedRelay]{Name: otherRelayLabel})

	d.relay = widgets.NewDropDown(widgets.OptionNames(options), func(string) {
		d.choose(widgets.SelectedValue(options, d.relay))
		d.showForm(nil)
		d.window.Canvas().Focus(d.code)
	})
	d.relay.Selected = otherRelayLabel
	d.choose(AnnouncedRelay{})
	if chosen != nil {
		d.relay.Selected = chosen.Label()
		d.choose(*chosen)
	}

	field := widgets.Field("Relay", d.relay)
	if len(announced) == 0 {
		field.Hide()
	}
	return field
}

// choose sets the chosen relay. Without one, the user can enter an address.
func (d *ConnectDialog) choose(r AnnouncedRelay) {
	d.chosen = r
	if r.address == "" {
		d.addressField.Show()
	} else {
		d.addressField.Hide()
	}
}

// Close hides the dialog and cancels an attempt in progress.
func (d *ConnectDialog) Close() { d.dialog.Close() }

func (d *ConnectDialog) newEntry(hint string) *widgets.Entry {
	e := widgets.NewEntry()
	e.SetPlaceHolder(hint)
	e.OnSubmitted = widgets.GuardArg(func(string) { d.submit() })
	return e
}

func (d *ConnectDialog) showForm(err error) {
	d.failure.SetOrHide(format.Error(err))
	d.dialog.Show(d.form, d.code)
}

// submit checks the code and asks for confirmation if a relay in use would stop.
func (d *ConnectDialog) submit() {
	if err := pairing.CheckCode(d.code.Text); err != nil {
		d.showForm(err)
		return
	}
	if !d.confirm {
		d.connect()
		return
	}
	d.dialog.Show(widgets.Page(
		widgets.Bold("Stop the relay on this computer?"),
		widgets.NewParagraph(
			"Apps here will use the other relay instead. This relay's rules and backups stop, and its devices cannot sync. Its data is kept and is available again when you disconnect.",
			theme.ColorNameForeground,
		),
		widgets.ButtonRow(widgets.NewButton("Back", func() { d.showForm(nil) }), widgets.PrimaryButton("Stop and connect", d.connect)),
	), nil)
}

func (d *ConnectDialog) connect() {
	d.confirm = false
	bar := widget.NewProgressBarInfinite()
	release := d.env.KeepRendering()
	finish := func(err error) {
		bar.Stop()
		release()
		d.finish(err)
	}
	d.dialog.Show(widgets.Page(
		widgets.NewParagraph("Looking for the relay and pairing…", theme.ColorNameForeground),
		widgets.NewContainer(widgets.FixedHeight(style.ProgressBarHeight), bar),
		widgets.NewParagraph("If this takes more than a few seconds, a firewall on the relay's computer may be blocking Hearth.", style.ColorMuted),
		widgets.ButtonRow(widgets.NewButton("Cancel", d.Close)),
	), nil)

	code := d.code.Text
	address := cmp.Or(d.chosen.address, strings.TrimSpace(d.address.Text))
	shown := d.chosen.LAN
	d.cancel = d.env.RunCancellable(func(ctx context.Context) (func(), error) {
		err := d.link.Connect(ctx, code, address)
		if errors.Is(err, locate.ErrNotFound) && shown != "" { // discovery has failed since the choice
			err = d.link.Connect(ctx, code, shown)
		}
		return func() { finish(nil) }, err
	}, finish)
}

func (d *ConnectDialog) finish(err error) {
	d.cancel = nil
	d.onSwitch()
	if err != nil {
		d.showForm(err)
		return
	}
	d.Close()
}
