package devices

import (
	"context"
	"path/filepath"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wording"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const addPhoneLabel = "Add phone…"

// phoneList lists this computer's phones. It has its own loader, so that a phone can be revoked
// while the relay is out of reach.
type phoneList struct {
	dialog *phoneDialog
	loader shell.Reloader

	rows    []*phoneRow
	lines   *fyne.Container
	failure *widgets.Paragraph
	content fyne.CanvasObject
}

// newPhoneList returns an empty list. It calls onShow after each load.
func newPhoneList(d *phoneDialog, onShow func()) *phoneList {
	l := &phoneList{dialog: d, lines: widgets.VBox(0), failure: widgets.NewMessage(theme.ColorNameError)}
	l.loader = shell.Reloader{RunAsync: d.env.RunAsync, Prepare: l.prepare, OnDone: func(err error) {
		l.failure.SetOrHide(format.Error(err))
		onShow()
	}}

	const text = "A phone opens this computer's folders in a browser or a WebDAV app."
	heading := widgets.Notice("Phones", theme.ColorNameForeground, text, widgets.NewButton(addPhoneLabel, d.add))
	l.content = widgets.Card(widgets.VBox(0, widgets.Padded(widgets.VBox(style.SmallGap, heading, l.failure), style.Gap, 10), l.lines))
	return l
}

func (l *phoneList) prepare() func(context.Context) (func(), error) {
	return func(context.Context) (func(), error) {
		phones, err := l.dialog.phones.Phones()
		return func() { l.show(phones) }, err
	}
}

func (l *phoneList) show(phones []computer.Phone) {
	for len(l.rows) < len(phones) {
		row := l.newRow()
		l.rows = append(l.rows, row)
		l.lines.Add(row.content)
	}
	l.rows = l.rows[:len(phones)]
	l.lines.Objects = l.lines.Objects[:len(phones)]

	for i, row := range l.rows {
		row.set(phones[i], l.dialog.env.Now())
	}
}

// phoneRow shows one phone with its controls.
type phoneRow struct {
	phone             computer.Phone
	name, access, use *widgets.Label
	problem, note     *widgets.Paragraph
	content           fyne.CanvasObject
}

func (l *phoneList) newRow() *phoneRow {
	r := &phoneRow{
		name:    widgets.Bold(""),
		access:  widgets.NewLabel("", theme.ColorNameForeground),
		use:     widgets.NewLabel("", style.ColorMuted),
		problem: widgets.NewMessage(theme.ColorNameError),
		note:    widgets.NewMessage(style.ColorMuted),
	}
	for _, label := range []*widgets.Label{r.name, r.access, r.use} {
		label.Truncate = true
		label.TruncateMiddle = true
	}

	var more *widgets.Button
	more = widgets.NewIconButton("More", theme.MenuDropDownIcon(), func() {
		phone := r.phone // the row may show another one while the menu is open
		widgets.ShowMenu(more,
			widgets.NewMenuItem("Change or new code…", func() { l.dialog.change(phone.PhoneRequest) }),
			widgets.NewMenuItem("New password for apps", func() { l.dialog.newPassword(phone) }),
		)
	})
	more.IconPlacement = widget.ButtonIconTrailingText
	revoke := widgets.NewButton("Revoke…", func() { l.confirmRevoke(r.phone.Name) })

	top := widgets.HBoxGrow(style.SmallGap, 0, widgets.VBox(2, r.name, r.access), more, revoke)
	r.content = widgets.VBox(0, widget.NewSeparator(), widgets.Padded(widgets.VBox(2, top, r.use, r.problem, r.note), style.Gap, 10))
	return r
}

func (r *phoneRow) set(p computer.Phone, now time.Time) {
	var names []string
	for _, dir := range p.Dirs {
		names = append(names, filepath.Base(dir))
	}
	access := strings.Join(names, ", ")
	if p.ReadOnly {
		access += " · read-only"
	}
	if p.HTTP {
		access += " · not encrypted"
	}

	use := "Last request: " + format.Ago(p.LastRequest, now)
	if p.URL != "" {
		use = p.URL + " · " + use
	}

	r.phone = p
	r.name.Set(p.Name)
	r.access.Set(render.Line(access, format.MaxNotificationLen))
	r.use.Set(use)
	r.problem.SetOrHide(wording.Sentence(p.Problem))
	r.note.SetOrHide(p.Note)
}

func (l *phoneList) confirmRevoke(name string) {
	d := l.dialog
	text := "The browser and the apps of “" + name + "” lose access immediately. The files that it has uploaded or downloaded are kept."
	widgets.Confirm(d.window, "Revoke this phone?", text, "Revoke phone", func(yes bool) {
		if yes {
			d.env.RunAsync(
				func(context.Context) (func(), error) { return l.loader.Reload, d.phones.RevokePhone(name) },
				func(err error) { widgets.ShowError(d.window, "Cannot revoke the phone", err) },
			)
		}
	})
}
