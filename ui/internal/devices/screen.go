// Package devices implements the Devices screen, the "Add device" dialog and link mode, in
// which the window shows the connection to another computer's relay.
package devices

import (
	"context"
	"fmt"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// pageSize is the number of devices that "Show more" adds.
	pageSize = 50

	// keepInactive is how long a revoked or expired key stays in the list.
	keepInactive = 7 * format.Day

	folderKeysAdvice = "The device still has the keys of its synced folders. If it was lost or stolen, " +
		"open Folders and choose More > Move to a new passphrase for each."
)

// Screen lists the devices that have a key.
type Screen struct {
	env    *shell.Env
	window fyne.Window
	keys   []console.Key // in display order
	limit  int           // maximum number of rows

	share        *shell.AccessSwitch
	message      *widgets.Paragraph
	rows         []*deviceRow
	lines        *fyne.Container
	table, empty *fyne.Container
	more         *widget.Button
	renameDialog *widgets.PagedDialog
	cards        *fyne.Container
	content      fyne.CanvasObject
}

// New returns the Devices screen. It calls add to open the "Add device" dialog.
func New(env *shell.Env, w fyne.Window, add func()) *Screen {
	v := &Screen{
		env: env, window: w, limit: pageSize,
		share:        shell.NewShareSwitch(env),
		message:      widgets.NewMessage(theme.ColorNameForeground),
		lines:        widgets.VBox(0),
		renameDialog: widgets.NewPagedDialog(w, "Rename device", 440, func() {}),
	}
	v.more = widgets.NewButton("Show more", func() { v.limit += pageSize; v.render() })
	v.table = widgets.VBox(style.SmallGap, widgets.Card(widgets.VBox(0, newHeader(), v.lines)), v.more)
	v.empty = widgets.VBox(0, widgets.Card(widgets.EmptyState("No devices yet",
		widgets.NewParagraph("Each computer or app that you add gets its own key, which you can revoke here.", style.ColorMuted),
		widgets.HBoxLeft(widgets.PrimaryButton("Add device…", add)),
	)))
	v.table.Hidden, v.empty.Hidden = true, true
	v.cards = widgets.VBox(style.Gap, widgets.Card(widgets.Padded(v.share.Content, style.Gap, 10)), v.message, v.table, v.empty)
	v.content = widgets.Scrolled(v.cards)
	return v
}

// Title implements shell.Screen.
func (v *Screen) Title() string { return "Devices" }

// Content implements shell.Screen.
func (v *Screen) Content() fyne.CanvasObject { return v.content }

// NeedsPolling returns true, because reads send no change signal.
func (v *Screen) NeedsPolling() bool { return true }

// RefreshTimes does nothing, because polling updates the times.
func (v *Screen) RefreshTimes() {}

// Load implements shell.Screen.
func (v *Screen) Load(ctx context.Context) (func(), error) {
	keys, err := v.env.Console.Keys(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot list devices: %w", err)
	}
	values, err := v.env.Console.Settings(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the settings: %w", err)
	}
	return func() {
		v.share.Show(values)
		list := listed(keys, v.env.Now())
		if len(list) != len(v.keys) {
			v.message.Hide() // it may name a device that has paired again
		}
		v.keys = list
		v.render()
	}, nil
}

// listed returns the active keys, followed by those that were recently active.
func listed(keys []console.Key, now time.Time) []console.Key {
	var active, inactive []console.Key
	for _, k := range keys {
		switch {
		case k.Active(now):
			active = append(active, k)
		case now.Sub(k.Revoked) < keepInactive, k.Revoked.IsZero() && now.Sub(k.Expires) < keepInactive:
			inactive = append(inactive, k)
		}
	}
	return append(active, inactive...)
}

func (v *Screen) render() {
	before := v.cards.MinSize()
	n := min(len(v.keys), v.limit)
	for len(v.rows) < n {
		row := newDeviceRow(v.rename, v.confirmRevoke)
		v.rows = append(v.rows, row)
		v.lines.Add(row.content)
	}
	v.rows, v.lines.Objects = v.rows[:n], v.lines.Objects[:n]
	for i, row := range v.rows {
		row.set(v.keys[i], v.env.Now())
	}
	v.table.Hidden, v.empty.Hidden, v.more.Hidden = n == 0, n > 0, n == len(v.keys)
	if v.cards.MinSize() != before {
		v.content.Refresh()
	}
}

func (v *Screen) rename(key console.Key) {
	d := v.renameDialog
	if !d.Open() {
		return
	}
	name, failure := widgets.NewEntry(), widgets.NewMessage(theme.ColorNameError)
	page := widgets.Page(widgets.Field("Name", name), failure)
	save := func() {
		text := strings.TrimSpace(name.Text)
		v.env.RunAsync(func(ctx context.Context) (func(), error) {
			return func() { d.Close(); v.env.Reload() }, v.env.Console.RenameKey(ctx, key.ID, text)
		}, func(err error) {
			failure.SetOrHide(format.Error(err))
			d.Show(page, name)
		})
	}
	name.SetText(key.Name)
	name.OnSubmitted = widgets.GuardArg(func(string) { save() })
	page.Add(widgets.ButtonRow(widgets.NewButton("Cancel", d.Close), widgets.PrimaryButton("Rename", save)))
	d.Show(page, name)
	name.TypedShortcut(&fyne.ShortcutSelectAll{})
}

func (v *Screen) confirmRevoke(key console.Key) {
	text := "“" + key.Name + "” loses its key immediately and must be added again to reconnect. The data that it wrote is kept."
	widgets.Confirm(v.window, "Revoke this device?", text, "Revoke key", func(yes bool) {
		if yes {
			v.revoke(key)
		}
	})
}

func (v *Screen) revoke(key console.Key) {
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		return func() {
			v.showMessage("The key of “"+key.Name+"” is revoked and no longer works. "+folderKeysAdvice, theme.ColorNameForeground)
			v.env.Reload()
		}, v.env.Console.RevokeKey(ctx, key.ID)
	}, func(err error) {
		v.showMessage(format.Sentence("cannot revoke “"+key.Name+"”: "+err.Error()), theme.ColorNameError)
	})
}

func (v *Screen) showMessage(text string, color fyne.ThemeColorName) {
	v.message.SetColored(text, color)
	v.message.Show()
	v.content.Refresh()
}
