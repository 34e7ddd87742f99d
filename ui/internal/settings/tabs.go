package settings

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/widgets"
)

// Titles of the tabs.
const (
	ConnectionTab = "Connection" // only on a linked computer
	GeneralTab    = "General"
	NetworkTab    = "Network"
	AlertsTab     = "Alerts"
	AdvancedTab   = "Advanced"
	LogTab        = "Log"
)

// page is a tab and its content.
type page struct {
	tab     *widgets.Tab
	content fyne.CanvasObject
	remote  bool // it needs a relay on another computer
}

// addPage adds a hidden page. Pages stay in the tree so that theme changes reach them.
func (v *Screen) addPage(title string, content fyne.CanvasObject) {
	p := page{
		tab:     widgets.NewTab(title, func() { v.ShowTab(title) }),
		content: content,
		remote:  v.env.Link != nil && title != ConnectionTab && title != GeneralTab,
	}
	content.Hide()
	v.tabs = append(v.tabs, p)
	v.pages.Objects = append(v.pages.Objects, content)
	v.tabBar.Objects = append(v.tabBar.Objects, p.tab.Clickable)
}

// ShowTab selects the tab with a title, or the first tab if there is none.
func (v *Screen) ShowTab(title string) {
	i := slices.IndexFunc(v.tabs, func(p page) bool { return p.tab.Title.Text == title })
	v.tab = v.tabs[max(i, 0)].tab.Title.Text
	v.clearStatus()
	v.renderTabs()
}

// renderTabs shows the selected page, or the reason why it is unavailable.
func (v *Screen) renderTabs() {
	v.notice.SetOrHide("")
	for _, p := range v.tabs {
		selected := p.tab.Title.Text == v.tab
		p.tab.SetSelected(selected)
		switch {
		case !selected:
			p.content.Hide()
		case p.remote && v.unavailable != "":
			p.content.Hide()
			v.notice.SetOrHide(v.unavailable)
		default:
			p.content.Show()
		}
	}
	v.body.Refresh()
}

func scrollingPage(content fyne.CanvasObject) fyne.CanvasObject {
	return widgets.Scrolled(container.NewVBox(content))
}

// formPage returns a page with one card of rows.
func formPage(rows ...fyne.CanvasObject) fyne.CanvasObject { return scrollingPage(formCard(rows...)) }

func formCard(rows ...fyne.CanvasObject) fyne.CanvasObject {
	lines := rows[:1:1]
	for _, row := range rows[1:] {
		lines = append(lines, widget.NewSeparator(), row)
	}
	return widgets.Card(widgets.VBox(0, lines...))
}
