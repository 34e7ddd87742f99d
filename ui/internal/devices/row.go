package devices

import (
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// buttonsWidth fits a row's two buttons and the right margin.
const buttonsWidth = 120

// columns fit a window 800 wide, except for the expiry date.
var columns = widgets.Columns{MinFlexWidth: 80, List: []widgets.Column{
	{Title: "Device", Style: fyne.TextStyle{Bold: true}, Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Title: "Space", Width: 64, Grow: 0.25, Color: style.ColorMuted},
	{Title: "Access", Width: 92, Grow: 0.1, Color: theme.ColorNameForeground},
	{Title: "Expires", Width: 76, Grow: 0.1, Color: style.ColorMuted, HidePriority: 2},
	{Title: "Last seen", Width: 76, Grow: 0.1, Color: theme.ColorNameForeground},
	{Title: "Traffic", Width: 50, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground, HidePriority: 1},
}}

// inactiveColors dims the row of a revoked or expired key, and highlights the reason.
var inactiveColors = []fyne.ThemeColorName{style.ColorMuted, "", theme.ColorNameError, "", style.ColorMuted, style.ColorMuted}

// deviceRow shows one key with its buttons.
type deviceRow struct {
	key              console.Key
	cells            *widgets.Row
	buttons, content *fyne.Container
}

func newHeader() fyne.CanvasObject { return withButtons(widgets.NewHeader(&columns), widgets.HBox(0)) }

func withButtons(cells *widgets.Row, buttons *fyne.Container) fyne.CanvasObject {
	return widgets.HBoxGrow(0, 0, cells, widgets.FixedWidth(buttonsWidth, buttons))
}

func newDeviceRow(rename, revoke func(console.Key)) *deviceRow {
	r := &deviceRow{cells: widgets.NewRow(&columns, style.TwoLineRowHeight)}
	r.buttons = widgets.HBox(4,
		widgets.NewIconButton("", theme.DocumentCreateIcon(), func() { rename(r.key) }),
		widgets.NewButton("Revoke…", func() { revoke(r.key) }),
	)
	r.content = widgets.VBox(0, widget.NewSeparator(), withButtons(r.cells, r.buttons))
	return r
}

func (r *deviceRow) set(k console.Key, now time.Time) {
	r.key = k
	state := widgets.RowState{Cells: cells(k, now)}
	if slices.Equal(r.cells.State.Cells, state.Cells) {
		return
	}
	r.buttons.Hidden = !k.Active(now)
	if !k.Active(now) {
		state.Colors = inactiveColors
	}
	r.cells.Set(state)
}

func cells(k console.Key, now time.Time) []string {
	access, expires, seen := format.Access(k.Access), "never", format.Ago(k.LastSeen, now)
	if !k.Expires.IsZero() {
		expires = k.Expires.Local().Format(time.DateOnly)
	}
	switch {
	case !k.Revoked.IsZero():
		access, expires = "revoked", ""
	case !k.Active(now):
		access = "expired"
	case k.Waiting > 0:
		seen = "connected"
	}
	return []string{k.Name, k.Space, access, expires, seen, format.ByteSize(k.Traffic)}
}
