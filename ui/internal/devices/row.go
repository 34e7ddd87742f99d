package devices

import (
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
	"github.com/dustin/go-humanize"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// stateWidth fits the dot and the words of a [State].
	stateWidth = 128

	// adminWidth fits a row's switch.
	adminWidth = 112

	// controlsWidth fits a row's switch, its two buttons and the right margin.
	controlsWidth = adminWidth + 124
)

// columns stand before the state. The smallest window has room only for the name.
var columns = widgets.Columns{MinFlexWidth: 80, List: []widgets.Column{
	{Title: "Device", Style: fyne.TextStyle{Bold: true}, Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Title: "Expires", Width: 76, Grow: 0.1, Color: style.ColorMuted, HidePriority: 3},
	{Title: "Last seen", Width: 88, Grow: 0.1, Color: theme.ColorNameForeground, HidePriority: 1},
	{Title: "Traffic", Width: 50, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground, HidePriority: 2},
}}

// expiredColors dims the row of an expired key.
var expiredColors = slices.Repeat([]fyne.ThemeColorName{style.ColorMuted}, len(columns.List))

// deviceRow shows one key with its controls.
type deviceRow struct {
	key               admin.Key
	cells             *widgets.Row
	admin             *widgets.Check
	facts, fetches    *widgets.Label
	dot               *widgets.Panel
	state             *widgets.Label
	stateCell         *fyne.Container // holds plainState or refusedLink
	plainState        fyne.CanvasObject
	refusedLink       *widgets.Clickable
	navigate          func(shell.Link)
	controls, content *fyne.Container
}

func newHeader() fyne.CanvasObject {
	return withControls(widgets.NewHeader(&columns), widgets.Padded(widgets.Caption("State"), style.SmallGap, 0), widgets.HBox(0))
}

func withControls(cells *widgets.Row, state, controls fyne.CanvasObject) fyne.CanvasObject {
	return widgets.HBoxGrow(0, 0, cells, widgets.FixedWidth(stateWidth, widgets.HBox(0, state)), widgets.FixedWidth(controlsWidth, controls))
}

func newDeviceRow(toggleAdmin, edit, revoke func(admin.Key)) *deviceRow {
	r := &deviceRow{cells: widgets.NewRow(&columns, style.TwoLineRowHeight)}
	r.admin = widgets.NewCheck("Administrator", func(bool) {
		r.showAdmin() // the switch follows the relay, which may refuse
		toggleAdmin(r.key)
	})
	r.controls = widgets.HBox(4,
		widgets.FixedWidth(adminWidth, r.admin),
		widgets.NewIconButton("", theme.DocumentCreateIcon(), func() { edit(r.key) }),
		widgets.NewButton("Revoke…", func() { revoke(r.key) }),
	)

	r.dot = widgets.NewDot()
	r.state = widgets.NewLabel("", theme.ColorNameForeground)
	r.plainState = widgets.Padded(widgets.HBox(6, r.dot, r.state), style.SmallGap, 3)
	r.refusedLink = widgets.NewClickable(r.plainState, func() { r.navigate(shell.Link{To: shell.ToLastingRefusals, Key: r.key.ID}) })
	r.refusedLink.SetSelected(true) // makes it look like a button
	r.stateCell = container.NewStack(r.plainState)

	r.facts = widgets.Caption("")
	r.fetches = widgets.Caption("")
	r.fetches.Truncate = true
	details := widgets.NewContainer(layout.NewCustomPaddedLayout(-style.SmallGap, style.SmallGap, style.Gap, style.Gap),
		widgets.HBoxGrow(style.Gap, 1, r.facts, r.fetches))
	r.content = widgets.VBox(0, widget.NewSeparator(), withControls(r.cells, r.stateCell, r.controls), details)
	return r
}

// set shows k, which is this computer's key if own is set.
func (r *deviceRow) set(k admin.Key, own bool, now time.Time) {
	state := widgets.RowState{Cells: cells(k, own, now)}
	if k == r.key && slices.Equal(r.cells.State.Cells, state.Cells) {
		return
	}

	r.key = k
	r.showAdmin()
	r.controls.Hidden = !k.Active(now)
	if !k.Active(now) {
		state.Colors = expiredColors
	}
	r.cells.Set(state)
}

// setDetails shows the device's state, its access, address and version, and its fetches.
func (r *deviceRow) setDetails(fetches []admin.Fetch, now time.Time) {
	state, color := State(r.key, fetches)
	if !r.key.Active(now) {
		state, color = "Expired", theme.ColorNameError
	}
	cell := r.plainState
	if len(admin.RefusedDevices(fetches)) > 0 {
		cell = r.refusedLink
	}

	facts := wording.Join(" · ", format.Access(r.key.Access), addressAndVersion(r.key))
	resized := state != r.state.Text || facts != r.facts.Text
	r.state.Set(state)
	r.facts.Set(facts)
	r.fetches.Set(format.DeviceFetches(fetches, now))
	if resized {
		r.dot.SetFill(color)
		widgets.Swap(r.stateCell, cell)
		r.content.Refresh()
	}
}

// State describes a device in a few words, and returns their color. The fetches are sorted worst first.
//
// "Up to date" means that, in each stream which the device reads, its last fetch has reached the head
// that the relay had at the window's last load. That fetch can have any age, so Devices shows its time.
// A device without a recorded fetch may only write, so its state is not known.
func State(k admin.Key, fetches []admin.Fetch) (string, fyne.ThemeColorName) {
	switch refused := admin.RefusedDevices(fetches); {
	case len(refused) > 0 && refused[0].Refusal.Code == protocol.EpochBehind:
		return "Needs update", theme.ColorNameWarning
	case len(refused) > 0:
		return "Cannot sync", theme.ColorNameWarning
	case k.SyncAlert == admin.SyncAlertRaised:
		return "Not syncing", theme.ColorNameWarning
	case len(fetches) == 0:
		return "Unknown", style.ColorMuted
	case !fetches[0].UpToDate():
		return "Behind", style.ColorMuted
	}
	return "Up to date", theme.ColorNameSuccess
}

// addressAndVersion returns a device's last address, and the version of a linked computer.
func addressAndVersion(k admin.Key) string {
	version := "Hearth " + k.Version
	switch {
	case k.Version == "" && !k.Linked:
		return k.Address
	case k.Version == "":
		version = "version unknown"
	}

	if k.Address == "" {
		return version
	}
	return k.Address + " · " + version
}

func (r *deviceRow) showAdmin() {
	r.admin.Checked = r.key.Admin // SetChecked would call OnChanged
	r.admin.Hidden = !canAdminister(r.key)
	r.admin.Refresh()
}

func canAdminister(k admin.Key) bool { return k.Linked && k.Access == admin.AccessWrite }

// cells returns the texts of the columns. A device is "connected" while it has an open request, as of the
// screen's last poll. The relay ends the request of a device that has vanished within a few minutes.
func cells(k admin.Key, own bool, now time.Time) []string {
	expires := "never"
	if !k.Expires.IsZero() {
		expires = format.Date(k.Expires)
	}

	seen := format.Ago(k.LastSeen, now)
	switch {
	case own:
		seen = "this computer"
	case k.Waiting > 0 && k.Active(now):
		seen = "connected"
	}
	return []string{format.WithSpace(k.Space, k.Name), expires, seen, humanize.Bytes(k.Traffic)}
}
