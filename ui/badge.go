package ui

import "fyne.io/fyne/v2/theme"

// badge is a red counter that is hidden at zero.
type badge struct {
	*panel
	count *label
}

// maxCount is the largest number that CappedCount prints in full.
const maxCount = 99

func newBadge() *badge {
	b := &badge{count: newLabel("", theme.ColorNameForegroundOnError)}
	b.count.sizeName = theme.SizeNameCaptionText
	b.count.style.Bold = true
	b.panel = newPanel(theme.ColorNameError, colorNone, 9, padded(b.count, 6, 1))
	b.Hide()
	return b
}

func (b *badge) set(n int) {
	b.count.set(cappedCount(n))
	if b.Hidden = n == 0; !b.Hidden {
		b.Refresh()
	}
}

// cappedCount formats n, or "99+" if n exceeds MaxCount.
func cappedCount(n int) string {
	if n > maxCount {
		return number(maxCount) + "+"
	}
	return number(n)
}
