package ui

import (
	"reflect"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
)

// interfaceWidth fits most interface names. Longer ones wrap.
const interfaceWidth = 140

// announcedList shows the mDNS status of each network interface.
type announcedList struct {
	last    console.Neighbourhood
	loaded  bool
	content *fyne.Container
}

func newAnnouncedList() *announcedList { return &announcedList{content: vBox(0)} }

// show updates the list and reports whether it changed.
func (l *announcedList) show(n console.Neighbourhood) bool {
	n.Found, n.Trouble = nil, "" // displayed elsewhere
	if l.loaded && reflect.DeepEqual(l.last, n) {
		return false
	}
	l.last, l.loaded = n, true
	l.content.Objects = nil
	if n.Quiet != "" {
		l.content.Add(padded(newParagraph(n.Quiet, colorMuted), 0, 4))
	}
	for _, a := range n.Announced {
		l.content.Add(interfaceLine(a.Interface,
			newParagraph("Announced as “"+shortenMiddle(a.Instance, maxNameLen)+"”", theme.ColorNameSuccess),
			newParagraph(strings.Join(a.Addresses, ", "), theme.ColorNameForeground)))
	}
	for _, u := range groupByReason(n.Unused) {
		l.content.Add(interfaceLine(strings.Join(u.names, ", "), newParagraph("Not announced: "+u.reason, colorMuted)))
	}
	return true
}

func interfaceLine(names string, text ...fyne.CanvasObject) fyne.CanvasObject {
	name := fixedWidth(interfaceWidth, newParagraph(names, theme.ColorNameForeground))
	return padded(container.NewBorder(nil, nil, container.NewVBox(name), nil,
		newContainer(leftMargin(gap), vBox(2, text...))), 0, 5)
}

// unusedGroup holds interfaces that are skipped for the same reason. A container host has dozens.
type unusedGroup struct {
	reason string
	names  []string
}

// groupByReason groups interfaces in order of first appearance.
func groupByReason(unused []console.UnusedInterface) (list []unusedGroup) {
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
