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

// These icons mark a warning and an error in a log. Fyne's icons are illegible at that size.
var (
	TriangleIcon = fyne.NewStaticResource("triangle.svg", []byte(`<svg xmlns="http://www.w3.org/2000/svg" width="12" height="12" viewBox="0 0 12 12">
<path d="M6 0.5L12 11H0ZM5.2 4V7.6H6.8V4ZM5.2 8.4V10H6.8V8.4Z"/></svg>`))
	CrossIcon = fyne.NewStaticResource("cross.svg", []byte(`<svg xmlns="http://www.w3.org/2000/svg" width="12" height="12" viewBox="0 0 12 12">
<path d="M2.6 0.8L6 4.2L9.4 0.8L11.2 2.6L7.8 6L11.2 9.4L9.4 11.2L6 7.8L2.6 11.2L0.8 9.4L4.2 6L0.8 2.6Z"/></svg>`))
)
