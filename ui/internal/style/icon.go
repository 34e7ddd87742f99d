package style

import (
	"fyne.io/fyne/v2"

	"hearth/assets"
)

// AppIcon is Hearth's logo.
var AppIcon = fyne.NewStaticResource("hearth.svg", assets.Icon)

// BellIcon marks the alerts of rules. Fyne's theme has no bell.
var BellIcon = fyne.NewStaticResource("bell.svg", []byte(`<svg xmlns="http://www.w3.org/2000/svg" width="24" height="24" viewBox="0 0 24 24">
<path d="M3 18L6 15V10C6 7 8 4.5 11 4V2H13V4C16 4.5 18 7 18 10V15L21 18Z"/><path d="M9.5 19.5H14.5C14.5 22.8 9.5 22.8 9.5 19.5Z"/></svg>`))
