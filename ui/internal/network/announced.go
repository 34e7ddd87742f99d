package network

import (
	"reflect"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// interfaceWidth fits most interface names. Longer ones wrap.
const interfaceWidth = 140

// announcedList shows the mDNS status of each network interface.
type announcedList struct {
	last    admin.Neighbourhood
	loaded  bool
	content *fyne.Container
}

func newAnnouncedList() *announcedList { return &announcedList{content: widgets.VBox(0)} }

// show updates the list and reports whether it changed.
func (l *announcedList) show(n admin.Neighbourhood) bool {
	n.Found, n.Trouble = nil, "" // displayed elsewhere
	if l.loaded && reflect.DeepEqual(l.last, n) {
		return false
	}
	l.last, l.loaded = n, true
	l.content.Objects = nil
	if n.Quiet != "" {
		l.content.Add(widgets.Padded(widgets.NewParagraph(n.Quiet, style.ColorMuted), 0, 4))
	}
	for _, a := range n.Announced {
		l.content.Add(interfaceLine(a.Interface,
			widgets.NewParagraph("Announced as “"+format.ShortenMiddle(a.Instance, format.MaxNameLen)+"”", theme.ColorNameSuccess),
			widgets.NewParagraph(strings.Join(a.Addresses, ", "), theme.ColorNameForeground)))
	}
	for _, u := range groupByReason(n.Unused) {
		l.content.Add(interfaceLine(strings.Join(u.names, ", "), widgets.NewParagraph("Not announced: "+u.reason, style.ColorMuted)))
	}
	return true
}

func interfaceLine(names string, text ...fyne.CanvasObject) fyne.CanvasObject {
	name := widgets.FixedWidth(interfaceWidth, widgets.NewParagraph(names, theme.ColorNameForeground))
	return widgets.Padded(container.NewBorder(nil, nil, container.NewVBox(name), nil,
		widgets.NewContainer(widgets.LeftMargin(style.Gap), widgets.VBox(2, text...))), 0, 5)
}

// unusedGroup holds interfaces that are skipped for the same reason. A container host
// has dozens.
type unusedGroup struct {
	reason string
	names  []string
}

// groupByReason groups interfaces in order of first appearance.
func groupByReason(unused []admin.UnusedInterface) (list []unusedGroup) {
	for _, u := range unused {
		i := slices.IndexFunc(list, func(l unusedGroup) bool { return l.reason == u.Reason })
		if i < 0 {
			i = len(list)
			list = append(list, unusedGroup{reason: u.Reason})
		}
		list[i].names = append(list[i].names, u.Interface)
	}
	return list
}
