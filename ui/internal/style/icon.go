package style

import (
	"fyne.io/fyne/v2"

	"hearth/assets"
)

// AppIcon is Hearth's logo.
var AppIcon = fyne.NewStaticResource("hearth.svg", assets.Icon)
