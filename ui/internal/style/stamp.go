package style

import (
	"sync/atomic"

	"fyne.io/fyne/v2"
)

var themeChanges atomic.Uint32

// OutdateStamps records a change of theme. It is a listener for the app's settings.
func OutdateStamps(fyne.Settings) { themeChanges.Add(1) }

// Stamp records the theme that an object was last drawn in. Fyne applies a new theme only to the
// objects that are on the canvas at that moment.
type Stamp uint32

// NewStamp returns the stamp of the current theme.
func NewStamp() Stamp { return Stamp(themeChanges.Load()) }

// Renew moves s to the current theme, and reports whether s was outdated.
func (s *Stamp) Renew() bool {
	before := *s
	*s = NewStamp()
	return *s != before
}
