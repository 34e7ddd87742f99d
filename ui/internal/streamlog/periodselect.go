package streamlog

import (
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Options of the menu of periods. views.json stores these names.
const (
	allTime     = "All time"
	lastHour    = "Last hour"
	today       = "Today"
	lastNight   = "Last night"
	yesterday   = "Yesterday"
	lastWeek    = "Last 7 days"
	typedPeriod = "From and to…"
)

const periodDialogWidth = 460

// periodSelect is the menu of periods, with a button that removes the chosen period.
type periodSelect struct {
	label   string
	state   *state
	menu    *widgets.DropDown
	remove  *widgets.Button
	content *fyne.Container
	dialog  *widgets.PagedDialog // nil until first opened
}

func newPeriodSelect(state *state) *periodSelect {
	s := &periodSelect{state: state}
	s.menu = widgets.NewDropDown([]string{allTime, lastHour, today, lastNight, yesterday, lastWeek, typedPeriod}, s.onOption)
	s.menu.PlaceHolder = " " // never shown, but it sets the least width
	s.remove = widgets.NewIconButton("", theme.CancelIcon(), func() {
		widgets.WindowOf(s.menu).Canvas().Focus(s.menu)
		state.choosePeriod(shell.ViewPeriod{})
	})
	s.content = widgets.HBoxGrow(2, 0, s.menu, s.remove)
	return s
}

func (s *periodSelect) onOption(option string) {
	if option == typedPeriod {
		s.showLabel()
		s.askTimes()
		return
	}
	s.state.choosePeriod(shell.ViewPeriod{Name: option})
}

// presetPeriod returns the period that an option of the menu means now. Its bounds move in steps,
// because each move costs a pass.
func presetPeriod(option string, now time.Time) period {
	switch option {
	case lastHour:
		return period{since: now.Add(-time.Hour).Truncate(5 * time.Minute)}
	case lastWeek:
		start := now.Add(-7 * format.Day).Truncate(time.Minute)
		minutes := time.Duration(start.Minute()) * time.Minute // Truncate would find an hour of UTC
		return period{since: start.Add(-minutes)}
	case lastNight:
		night, _ := parsePeriod("yesterday 22:00", "06:00", now) // both times are valid
		return night
	case today, yesterday:
		day, _ := parsePeriod(option, option, now) // both words are valid
		return day
	default:
		return period{}
	}
}

// render shows the name of a period that moves, and otherwise its dates.
func (s *periodSelect) render(frozen bool) {
	name := s.state.Period.Name
	s.label = name
	if frozen || name == "" {
		s.label = s.state.bounds.label(s.state.now())
	}

	s.menu.Current = name
	s.showLabel()
	if s.state.bounds == (period{}) {
		s.remove.Hide()
	} else {
		s.remove.Show()
	}
	widgets.Relayout(s.content)
}

func (s *periodSelect) showLabel() {
	if s.menu.Selected != s.label {
		s.menu.Selected = s.label
		s.menu.Refresh()
	}
}

// control returns the widths that the menu needs in the toolbar.
func (s *periodSelect) control() control {
	c := control{s.content, dropDownMargin, labelWidth(s.label)}
	if s.remove.Visible() {
		c.fixed += s.remove.MinSize().Width + 2
	}
	return c
}

func (s *periodSelect) askTimes() {
	d := widgets.NewPagedDialog(widgets.WindowOf(s.menu), "From and to", periodDialogWidth, func() {})
	if !d.Open() {
		return
	}
	s.dialog = d

	from := widgets.NewEntry()
	from.SetPlaceHolder("the first entry")
	to := widgets.NewEntry()
	to.SetPlaceHolder("no end")
	from.Text, to.Text = s.state.bounds.texts(s.state.now())
	message := widgets.NewMessage(theme.ColorNameError)

	var page fyne.CanvasObject
	submit := func() {
		p, err := parsePeriod(from.Text, to.Text, s.state.now())
		if err != nil {
			message.SetOrHide(format.Error(err))
			d.Show(page, nil)
			return
		}

		d.Close()
		s.state.choosePeriod(p.saved())
	}

	from.OnSubmitted = widgets.GuardArg(func(string) { submit() })
	to.OnSubmitted = widgets.GuardArg(func(string) { submit() })
	page = widgets.Page(
		widgets.NewParagraph("Type times such as “yesterday 22:00”, “06:00”, “14 Mar” or “2h”.", style.ColorMuted),
		widgets.Field("From", from), widgets.Field("To", to), message,
		widgets.ButtonRow(widgets.NewButton("Cancel", d.Close), widgets.PrimaryButton("Apply", submit)),
	)
	d.Show(page, from)
	from.TypedShortcut(&fyne.ShortcutSelectAll{})
}

// close closes the menu and the dialog.
func (s *periodSelect) close() {
	s.menu.CloseMenu()
	if s.dialog != nil {
		s.dialog.Close()
	}
}
