package widgets

import (
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
)

// Badge is a red counter that is hidden at zero.
type Badge struct {
	*Panel
	count *Label
}

// NewBadge returns a hidden badge.
func NewBadge() *Badge {
	b := &Badge{count: NewLabel("", theme.ColorNameForegroundOnError)}
	b.count.SizeName = theme.SizeNameCaptionText
	b.count.Style.Bold = true
	b.Panel = NewPanel(theme.ColorNameError, style.ColorNone, 9, Padded(b.count, 6, 1))
	b.Hide()
	return b
}

// Set displays n.
func (b *Badge) Set(n int) {
	b.count.Set(format.CappedCount(n))
	if b.Hidden = n == 0; !b.Hidden {
		b.Refresh()
	}
}
