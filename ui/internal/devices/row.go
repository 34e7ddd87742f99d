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

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// adminWidth fits a row's switch.
	adminWidth = 112

	// controlsWidth fits a row's switch, its two buttons and the right margin.
	controlsWidth = adminWidth + 124
)

// columns fit a window 800 wide, except for the expiry date and the traffic.
var columns = widgets.Columns{MinFlexWidth: 100, List: []widgets.Column{
	{Title: "Device", Style: fyne.TextStyle{Bold: true}, Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Title: "Access", Width: 92, Grow: 0.1, Color: theme.ColorNameForeground},
	{Title: "Expires", Width: 76, Grow: 0.1, Color: style.ColorMuted, HidePriority: 2},
	{Title: "Last seen", Width: 88, Grow: 0.1, Color: theme.ColorNameForeground},
	{Title: "Traffic", Width: 50, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground, HidePriority: 1},
}}

// expiredColors dims the row of an expired key, and highlights the reason.
var expiredColors = []fyne.ThemeColorName{style.ColorMuted, theme.ColorNameError, "", style.ColorMuted, style.ColorMuted}

// deviceRow shows one key with its controls.
type deviceRow struct {
	key               admin.Key
	cells             *widgets.Row
	admin             *widget.Check
	address, fetches  *widgets.Label
	refused           *widgets.Label // replaces fetches
	refusedLink       *widgets.Clickable
	navigate          func(shell.Link)
	details           *fyne.Container
	controls, content *fyne.Container
}

func newHeader() fyne.CanvasObject { return withControls(widgets.NewHeader(&columns), widgets.HBox(0)) }

func withControls(cells *widgets.Row, controls *fyne.Container) fyne.CanvasObject {
	return widgets.HBoxGrow(0, 0, cells, widgets.FixedWidth(controlsWidth, controls))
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

	r.address = widgets.Caption("")
	r.fetches = widgets.Caption("")
	r.fetches.Truncate = true
	r.refused = widgets.Caption("")
	r.refused.Truncate = true
	r.refusedLink = widgets.NewClickable(r.refused, func() { r.navigate(shell.Link{To: shell.ToLastingRefusals, Key: r.key.ID}) })
	r.refusedLink.Hide()
	r.details = widgets.NewContainer(layout.NewCustomPaddedLayout(-style.SmallGap, style.SmallGap, style.Gap, style.Gap),
		widgets.HBoxGrow(style.Gap, 1, r.address, container.NewStack(r.fetches, r.refusedLink)))
	r.content = widgets.VBox(0, widget.NewSeparator(), withControls(r.cells, r.controls), r.details)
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

// setDetails shows the device's last address and version, and its states, which are sorted worst first.
func (r *deviceRow) setDetails(fetches []admin.Fetch, now time.Time) {
	color := style.ColorMuted
	if len(fetches) > 0 && fetches[0].Behind() > 0 {
		color = theme.ColorNamePrimary
	}
	state := format.DeviceFetches(fetches, now)
	r.fetches.SetColored(state, color)
	r.refused.SetColored(state, theme.ColorNameWarning)
	if refused := len(fetches) > 0 && fetches[0].Refusal != nil; r.refusedLink.Hidden == refused {
		r.fetches.Hidden = refused
		r.refusedLink.Hidden = !refused
		r.details.Refresh()
	}

	r.address.Set(addressAndVersion(r.key))
	r.address.Hidden = r.address.Text == ""
	r.details.Hidden = len(fetches) == 0 && r.address.Hidden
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

func cells(k admin.Key, own bool, now time.Time) []string {
	access, expires, seen := format.Access(k.Access), "never", format.Ago(k.LastSeen, now)
	if !k.Expires.IsZero() {
		expires = format.Date(k.Expires)
	}
	switch {
	case !k.Active(now):
		access = "expired"
	case k.SyncAlert == admin.SyncAlertRaised:
		seen = "not syncing"
	case own:
		seen = "this computer"
	case k.Waiting > 0:
		seen = "connected"
	}
	return []string{format.WithSpace(k.Space, k.Name), access, expires, seen, humanize.Bytes(k.Traffic)}
}
