package ui

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/widgets"
)

const (
	statusLineHeight = 26
	headlineGap      = 12
)

// headlineLayout arranges the relay's name and address, which are a shrinkingRow, and its health.
// The health moves to its own line if it would shorten the name.
type headlineLayout struct {
	labels  []*widgets.Label // of the row
	wrapped bool             // as of the latest layout
}

func (l *headlineLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	width := max(objects[0].MinSize().Width, objects[1].MinSize().Width)
	if l.wrapped {
		return fyne.NewSize(width, 2*statusLineHeight)
	}
	return fyne.NewSize(width, statusLineHeight)
}

func (l *headlineLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	relay, health := objects[0], objects[1]
	relayWidth := relay.MinSize().Width
	for _, label := range l.labels {
		relayWidth += missingWidth(label)
	}
	healthWidth := health.MinSize().Width
	l.wrapped = relayWidth+headlineGap+healthWidth > size.Width

	relay.Resize(fyne.NewSize(min(relayWidth, size.Width), statusLineHeight))
	health.Resize(fyne.NewSize(healthWidth, statusLineHeight))
	switch {
	case l.wrapped:
		health.Move(fyne.NewPos(0, statusLineHeight))
	case relay.MinSize().Width == 0: // no name yet
		health.Move(fyne.Position{})
	default:
		health.Move(fyne.NewPos(relayWidth+headlineGap, 0))
	}
}
