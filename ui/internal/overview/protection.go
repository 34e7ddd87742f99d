package overview

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/style"
)

// protectionColor is green only for data that survives its disk.
func protectionColor(p admin.Protection) fyne.ThemeColorName {
	if p.Accepted || p.OnlyAbsent() && !p.AbsentDisk.Due {
		return style.ColorMuted
	}

	switch p.State {
	case admin.ProtectionOK:
		return theme.ColorNameSuccess
	case admin.ProtectionEmpty, admin.ProtectionPending:
		return style.ColorMuted
	}
	return theme.ColorNameWarning
}
