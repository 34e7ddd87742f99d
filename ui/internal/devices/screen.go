// Package devices implements the Devices screen and the dialogs that connect computers and phones.
package devices

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// pageSize is the number of devices that "Show more" adds.
	pageSize = 50

	// keepExpired is how long an expired key stays in the list.
	keepExpired = 7 * format.Day

	folderKeysAdvice = "The device still has the keys of its synced folders. If it was lost or stolen, " +
		"open Folders and choose More > Move to a new passphrase for each."

	ownAdvice = " To undo this, you need the relay's computer or another administrator."

	notAdminNote = "Not an administrator: this computer manages only its own phones. Other devices are managed on the relay's computer."
	mismatchNote = "Computers and apps can be managed again as soon as both sides run the same version."
	offlineNote  = "Computers and apps can be managed again as soon as the relay can be reached."
)

// Screen lists the devices that have a key, and this computer's phones.
type Screen struct {
	env    *shell.Env
	window fyne.Window
	keys   []admin.Key // in display order
	limit  int         // maximum number of rows

	fetches map[string][]admin.Fetch // by key ID

	share        *shell.AccessSwitch
	message      *widgets.Paragraph
	adminNote    *widgets.Paragraph
	fetchNote    *widgets.Paragraph // says why fetches is empty
	rows         []*deviceRow
	lines        *fyne.Container
	table, empty *fyne.Container
	more         *widgets.Button
	editDialog   *widgets.PagedDialog
	relayCards   *fyne.Container
	relayNote    *widgets.Paragraph // replaces relayCards
	phones       *phoneList         // nil if the program serves no phones
	cards        *fyne.Container
	height       float32 // of cards at the last layout
	content      fyne.CanvasObject
}

// New returns the Devices screen.
func New(env *shell.Env, w fyne.Window) *Screen {
	v := &Screen{
		env: env, window: w, limit: pageSize,
		share:      shell.NewShareSwitch(env),
		message:    widgets.NewMessage(theme.ColorNameForeground),
		adminNote:  widgets.NewParagraph(adminNote, style.ColorMuted),
		fetchNote:  widgets.NewMessage(style.ColorMuted),
		relayNote:  widgets.NewMessage(style.ColorMuted),
		lines:      widgets.VBox(0),
		editDialog: widgets.NewPagedDialog(w, "Edit device", 440, func() {}),
	}
	v.more = widgets.NewButton("Show more", func() { v.limit += pageSize; v.render() })
	v.table = widgets.VBox(style.SmallGap, widgets.Card(widgets.VBox(0, newHeader(), v.lines)), v.more, v.fetchNote, v.adminNote)
	v.empty = widgets.VBox(0, widgets.Card(widgets.EmptyState(theme.ComputerIcon(), "No computers or apps yet",
		"Each computer or app that you add gets its own access key, which you can revoke here.",
		widgets.NewButton("Add device…", func() { env.AddDevice() }),
	)))
	v.table.Hidden, v.empty.Hidden = true, true

	sharing := widgets.Card(widgets.Padded(v.share.Content, style.Gap, 10))
	sharing.Hidden = env.Link != nil // turning it off would lock this computer out
	v.relayCards = widgets.VBox(style.Gap, sharing, v.message, v.table, v.empty)
	v.relayCards.Hide()
	v.relayNote.SetOrHide("Loading devices…")
	v.cards = widgets.VBox(style.Gap, v.relayCards, v.relayNote)
	if dialog := newPhoneDialog(env, w); dialog != nil {
		v.phones = newPhoneList(dialog, v.relayout)
		v.cards.Add(v.phones.content)
	}

	v.content = widgets.Scrolled(v.cards)
	return v
}

// Title implements shell.Screen.
func (v *Screen) Title() string { return "Devices" }

// Content implements shell.Screen.
func (v *Screen) Content() fyne.CanvasObject { return v.content }

// NeedsPolling returns true, because reads send no change signal.
func (v *Screen) NeedsPolling() bool { return true }

// RefreshTimes reloads the phones, which does not depend on the relay. Polling updates the other times.
func (v *Screen) RefreshTimes() {
	if v.phones != nil {
		v.phones.loader.Reload()
	}
}

// Load implements shell.Screen.
func (v *Screen) Load(ctx context.Context) (func(), error) {
	switch {
	case v.env.Owner == nil && v.env.Link.State().Mismatch != "":
		return func() { v.setRelayNote(mismatchNote) }, nil
	case v.env.Owner == nil:
		return func() { v.setRelayNote(notAdminNote) }, nil
	case !v.env.Connected():
		return func() { v.setRelayNote(offlineNote) }, nil
	}

	keys, err := v.env.Owner.Keys(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot list devices: %w", err)
	}
	values, err := v.env.Owner.Settings(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the settings: %w", err)
	}
	fetches, fetchNote := v.loadFetches(ctx)

	return func() {
		v.fetches = fetches
		v.fetchNote.SetOrHide(fetchNote)
		v.share.Show(values)
		list := listed(keys, v.env.Now())
		if len(list) > len(v.keys) {
			v.message.Hide() // it may name a device that has paired again
		}
		v.keys = list
		v.render()
		v.setRelayNote("")
	}, nil
}

// ShowUnreachable hides the devices of the last load, because the relay no longer answers.
func (v *Screen) ShowUnreachable() { v.setRelayNote(offlineNote) }

// loadFetches returns the fetches by key ID, or a note. A failure must not keep the owner from revoking a device.
func (v *Screen) loadFetches(ctx context.Context) (byKey map[string][]admin.Fetch, note string) {
	fetches, err := v.env.Owner.Fetches(ctx, admin.StreamRef{})
	if err != nil {
		return nil, "Cannot show which device is behind. " + format.Error(err)
	}

	return admin.FetchesByKey(fetches), ""
}

// setRelayNote shows text in place of the relay's devices, unless it is empty, and reloads the phones.
func (v *Screen) setRelayNote(text string) {
	v.relayNote.SetOrHide(text)
	v.relayCards.Hidden = text != ""
	v.relayout()
	v.RefreshTimes()
}

// relayout refreshes the screen if its height has changed.
func (v *Screen) relayout() {
	if v.cards.MinSize().Height != v.height {
		v.content.Refresh()
		v.height = v.cards.MinSize().Height
	}
}

// listed returns the active keys, followed by those that expired recently.
func listed(keys []admin.Key, now time.Time) []admin.Key {
	var active, expired []admin.Key
	for _, k := range keys {
		switch {
		case k.Active(now):
			active = append(active, k)
		case k.Revoked.IsZero() && now.Sub(k.Expires) < keepExpired:
			expired = append(expired, k)
		}
	}
	return append(active, expired...)
}

func (v *Screen) render() {
	n := min(len(v.keys), v.limit)
	for len(v.rows) < n {
		row := newDeviceRow(v.toggleAdmin, v.edit, v.confirmRevoke)
		row.navigate = v.env.Navigate
		v.rows = append(v.rows, row)
		v.lines.Add(row.content)
	}
	v.rows, v.lines.Objects = v.rows[:n], v.lines.Objects[:n]
	for i, row := range v.rows {
		row.set(v.keys[i], v.isOwn(v.keys[i]), v.env.Now())
		row.setDetails(v.fetches[v.keys[i].ID], v.env.Now())
	}
	v.adminNote.Hidden = !slices.ContainsFunc(v.keys, canAdminister)
	v.table.Hidden, v.empty.Hidden, v.more.Hidden = n == 0, n > 0, n == len(v.keys)
	v.relayout()
}

// isOwn reports whether this computer uses the key.
func (v *Screen) isOwn(key admin.Key) bool {
	return v.env.Link != nil && v.env.Link.DeviceStatus().KeyID == key.ID
}

func (v *Screen) edit(key admin.Key) {
	d := v.editDialog
	if !d.Open() {
		return
	}
	name, failure := widgets.NewEntry(), widgets.NewMessage(theme.ColorNameError)
	alert := widgets.NewCheck(fmt.Sprintf("Alert when it has not synced for %d days", admin.SilentDays), func(bool) {})
	alertWasOn := key.SyncAlert != admin.SyncAlertOff
	alert.Checked = alertWasOn
	alert.Hidden = key.SyncAlert == ""
	page := widgets.Page(widgets.Field("Name", name), alert, failure)
	save := func() {
		text := strings.TrimSpace(name.Text)
		alertOn := alert.Checked
		v.env.RunAsync(func(ctx context.Context) (func(), error) {
			err := v.env.Owner.RenameKey(ctx, key.ID, text)
			if err == nil && alertOn != alertWasOn {
				err = v.env.Owner.SetSyncAlert(ctx, key.ID, alertOn)
			}
			return func() { d.Close(); v.env.Reload() }, err
		}, func(err error) {
			failure.SetOrHide(format.Error(err))
			d.Show(page, name)
		})
	}
	name.SetText(key.Name)
	name.OnSubmitted = widgets.GuardArg(func(string) { save() })
	page.Add(widgets.ButtonRow(widgets.NewButton("Cancel", d.Close), widgets.PrimaryButton("Save", save)))
	d.Show(page, name)
	name.TypedShortcut(&fyne.ShortcutSelectAll{})
}

// toggleAdmin asks before it grants the permission, or takes it from this computer.
func (v *Screen) toggleAdmin(key admin.Key) {
	answer := func(yes bool) {
		if yes {
			v.setAdmin(key, !key.Admin)
		}
	}
	switch {
	case !key.Admin:
		text := adminNote + " Anyone who uses “" + key.Name + "” can then do so."
		widgets.Confirm(v.window, "Make this device an administrator?", text, "Make administrator", answer)
	case v.isOwn(key):
		text := "“" + key.Name + "” is this computer. It keeps syncing, but can no longer browse streams and refusals or manage the relay." + ownAdvice
		widgets.Confirm(v.window, "Stop being an administrator?", text, "Turn off", answer)
	default:
		v.setAdmin(key, false)
	}
}

func (v *Screen) setAdmin(key admin.Key, on bool) {
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		return func() {
			v.message.Hide()
			v.env.Reload()
		}, v.env.Owner.SetAdmin(ctx, key.ID, on)
	}, func(err error) { v.showMessage(format.Error(err), theme.ColorNameError) })
}

func (v *Screen) confirmRevoke(key admin.Key) {
	title := "Revoke this device?"
	text := "“" + key.Name + "” loses its access key immediately and must be added again to reconnect. The data that it wrote is kept."
	if v.isOwn(key) {
		title = "Revoke this computer?"
		text = "“" + key.Name + "” is this computer. It stops syncing, and can no longer manage the relay." + ownAdvice
	}
	widgets.Confirm(v.window, title, text, "Revoke key", func(yes bool) {
		if yes {
			v.revoke(key)
		}
	})
}

func (v *Screen) revoke(key admin.Key) {
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		return func() {
			v.showMessage("The access key of “"+key.Name+"” is revoked and no longer works. "+folderKeysAdvice, theme.ColorNameForeground)
			v.env.Reload()
		}, v.env.Owner.RevokeKey(ctx, key.ID)
	}, func(err error) {
		v.showMessage("Cannot revoke “"+key.Name+"”. "+format.Error(err), theme.ColorNameError)
	})
}

func (v *Screen) showMessage(text string, color fyne.ThemeColorName) {
	v.message.SetColored(text, color)
	v.message.Show()
	v.content.Refresh()
}
