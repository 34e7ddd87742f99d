// Package style defines Hearth's Fyne theme, colors and sizes.
package style

import (
	"image/color"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
)

// Colors in addition to Fyne's.
const (
	ColorSurface   fyne.ThemeColorName = "hearthSurface" // cards, sidebar and status bar
	ColorMuted     fyne.ThemeColorName = "hearthMuted"   // captions, units, times
	ColorTint      fyne.ThemeColorName = "hearthTint"    // background of a selection
	ColorErrorTint fyne.ThemeColorName = "hearthAlarm"   // background of an error
	ColorMatch     fyne.ThemeColorName = "hearthMatch"   // background of a word that a search found
	ColorCurrent   fyne.ThemeColorName = "hearthCurrent" // background of the match that F3 has reached
	ColorOutline   fyne.ThemeColorName = "hearthOutline" // border of a dialog, and of a control in a toolbar
	ColorNone      fyne.ThemeColorName = "hearthNone"    // transparent
)

// SizeCode is the text size of a pairing code, which is read from another desk.
const SizeCode fyne.ThemeSizeName = "hearthCode"

// LineColors tell the lines of a chart apart. The first is the accent color.
var LineColors = [...]fyne.ThemeColorName{
	theme.ColorNamePrimary, "hearthBlue", "hearthGreen", "hearthPurple", "hearthGold", "hearthCyan", "hearthPink", theme.ColorNameForeground,
}

// Theme uses warm grays and one accent color, and reserves green, amber and red for status.
// The zero value follows the system's light or dark mode.
type Theme struct{ Variant admin.Theme }

// colorPair holds the light and dark variants of a color as 0xRRGGBBAA.
type colorPair struct{ light, dark uint32 }

// palette has a contrast of at least 4.5:1 for text (WCAG 2.2, 1.4.3) and 3:1 for control
// borders (1.4.11).
var palette = map[fyne.ThemeColorName]colorPair{
	ColorSurface:   {0xFFFFFFFF, 0x24211EFF},
	ColorMuted:     {0x716860FF, 0xA69B8EFF},
	ColorTint:      {0xFBEDE5FF, 0x3D2B20FF},
	ColorErrorTint: {0xFCEAE8FF, 0x44211DFF},
	ColorMatch:     {0xFFE49CFF, 0x5E4712FF},
	ColorCurrent:   {0xFFAE42FF, 0x8F4E00FF},
	ColorOutline:   {0xDAD4CCFF, 0x4D463EFF},
	ColorNone:      {0, 0},

	"hearthBlue":   {0x1F5FC4FF, 0x6C9EFFFF},
	"hearthGreen":  {0x2B8A3EFF, 0x69C96FFF},
	"hearthPurple": {0x7B3FB8FF, 0xB98CF2FF},
	"hearthGold":   {0xA88400FF, 0xEBD24FFF},
	"hearthCyan":   {0x0E98ADFF, 0x52D6E0FF},
	"hearthPink":   {0xD6409FFF, 0xFF8CC6FF},

	theme.ColorNameBackground:          {0xF6F4F1FF, 0x1B1917FF},
	theme.ColorNameForeground:          {0x26221DFF, 0xECE6DFFF},
	theme.ColorNamePrimary:             {0xC2541BFF, 0xF08A4BFF},
	theme.ColorNameForegroundOnPrimary: {0xFFFFFFFF, 0x24150CFF},
	theme.ColorNameHyperlink:           {0xC2541BFF, 0xF08A4BFF},
	theme.ColorNameFocus:               {0xC2541B73, 0xF08A4B59}, // for Fyne's own menu of a text field
	theme.ColorNameSelection:           {0xC2541B38, 0xF08A4B4D},
	theme.ColorNameHover:               {0x26221D0D, 0xECE6DF12},
	theme.ColorNamePressed:             {0x26221D1F, 0xECE6DF24},
	theme.ColorNameSeparator:           {0xE5E0DAFF, 0x3A352FFF},
	theme.ColorNameButton:              {0xEEEAE4FF, 0x37322CFF},
	theme.ColorNameDisabledButton:      {0xF2EFEBFF, 0x312C27FF},
	theme.ColorNameDisabled:            {0x8F867CFF, 0x8A8074FF},
	theme.ColorNamePlaceHolder:         {0x716860FF, 0xA69B8EFF},
	theme.ColorNameInputBackground:     {0xFFFFFFFF, 0x1F1C1AFF},
	theme.ColorNameInputBorder:         {0x857B70FF, 0x8A8074FF},
	theme.ColorNameMenuBackground:      {0xFFFFFFFF, 0x2A2622FF},
	theme.ColorNameOverlayBackground:   {0xFFFFFFFF, 0x2A2622FF},
	theme.ColorNameHeaderBackground:    {0xFFFFFFFF, 0x24211EFF},
	theme.ColorNameScrollBar:           {0x26221D59, 0xECE6DF59},
	theme.ColorNameScrollBarBackground: {0, 0},
	theme.ColorNameShadow:              {0x26221D1F, 0x00000040},
	theme.ColorNameError:               {0xB3261EFF, 0xFF8A80FF},
	theme.ColorNameForegroundOnError:   {0xFFFFFFFF, 0x2B0F0CFF},
	theme.ColorNameSuccess:             {0x2E7D4FFF, 0x6CCB92FF},
	theme.ColorNameForegroundOnSuccess: {0xFFFFFFFF, 0x0F2417FF},
	theme.ColorNameWarning:             {0x8A5A00FF, 0xE5B35AFF},
	theme.ColorNameForegroundOnWarning: {0xFFFFFFFF, 0x2B1E05FF},
}

var sizes = map[fyne.ThemeSizeName]float32{
	theme.SizeNameText:               13,
	theme.SizeNameCaptionText:        11,
	theme.SizeNameSubHeadingText:     16,
	theme.SizeNameHeadingText:        18,
	SizeCode:                         32,
	theme.SizeNamePadding:            4,
	theme.SizeNameInnerPadding:       8,
	theme.SizeNameLineSpacing:        3,
	theme.SizeNameSeparatorThickness: 1,
	theme.SizeNameInlineIcon:         16,
	theme.SizeNameInputBorder:        1,
	theme.SizeNameInputRadius:        ControlRadius,
	theme.SizeNameButtonRadius:       ControlRadius,
	theme.SizeNameSelectionRadius:    0,
	theme.SizeNameDialogRadius:       CornerRadius,
	theme.SizeNamePopupRadius:        CornerRadius,
	theme.SizeNameScrollBar:          10,
	theme.SizeNameScrollBarSmall:     4,
}

// Color implements fyne.Theme.
func (t Theme) Color(name fyne.ThemeColorName, variant fyne.ThemeVariant) color.Color {
	switch t.Variant {
	case admin.ThemeLight:
		variant = theme.VariantLight
	case admin.ThemeDark:
		variant = theme.VariantDark
	}
	s, ok := palette[name]
	if !ok {
		return theme.DefaultTheme().Color(name, variant)
	}
	v := s.light
	if variant == theme.VariantDark {
		v = s.dark
	}
	return color.NRGBA{R: uint8(v >> 24), G: uint8(v >> 16), B: uint8(v >> 8), A: uint8(v)}
}

// Font implements fyne.Theme.
func (Theme) Font(style fyne.TextStyle) fyne.Resource {
	return theme.DefaultTheme().Font(style)
}

// Icon implements fyne.Theme.
func (Theme) Icon(name fyne.ThemeIconName) fyne.Resource {
	return theme.DefaultTheme().Icon(name)
}

// Size implements fyne.Theme.
func (Theme) Size(name fyne.ThemeSizeName) float32 {
	if s, ok := sizes[name]; ok {
		return s
	}
	return theme.DefaultTheme().Size(name)
}

// ListTheme removes the padding between list rows.
type ListTheme struct{}

// Color implements fyne.Theme.
func (ListTheme) Color(name fyne.ThemeColorName, variant fyne.ThemeVariant) color.Color {
	if name == theme.ColorNameShadow {
		return color.Transparent // lists use separators instead
	}
	// The app's theme holds the user's choice of variant.
	return fyne.CurrentApp().Settings().Theme().Color(name, variant)
}

// Font implements fyne.Theme.
func (ListTheme) Font(style fyne.TextStyle) fyne.Resource { return Theme{}.Font(style) }

// Icon implements fyne.Theme.
func (ListTheme) Icon(name fyne.ThemeIconName) fyne.Resource { return Theme{}.Icon(name) }

// Size implements fyne.Theme.
func (ListTheme) Size(name fyne.ThemeSizeName) float32 {
	switch name {
	case theme.SizeNamePadding:
		return 1 // the separator only
	case theme.SizeNameInnerPadding:
		return 0
	default:
		return Theme{}.Size(name)
	}
}
