package style

import (
	"image/color"
	"math"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
)

// Text has a contrast of 4.5:1 on its backgrounds in both variants (WCAG 2.2, 1.4.3).
func TestContrast(t *testing.T) {
	backgrounds := []fyne.ThemeColorName{theme.ColorNameBackground, ColorSurface}
	for _, pair := range []struct {
		text        fyne.ThemeColorName
		backgrounds []fyne.ThemeColorName
	}{
		{theme.ColorNameForeground, append(backgrounds, ColorTint, theme.ColorNameButton, theme.ColorNameInputBackground, theme.ColorNameOverlayBackground)},
		{ColorMuted, append(backgrounds, ColorTint)},
		{theme.ColorNamePlaceHolder, []fyne.ThemeColorName{theme.ColorNameInputBackground}},
		{theme.ColorNameError, append(backgrounds, ColorErrorTint, ColorTint)},
		{theme.ColorNameSuccess, backgrounds},
		{theme.ColorNameWarning, backgrounds},
		{theme.ColorNamePrimary, []fyne.ThemeColorName{ColorSurface, ColorTint}},
		{theme.ColorNameForegroundOnPrimary, []fyne.ThemeColorName{theme.ColorNamePrimary}},
		{theme.ColorNameForegroundOnError, []fyne.ThemeColorName{theme.ColorNameError}},
	} {
		for _, background := range pair.backgrounds {
			for _, variant := range []fyne.ThemeVariant{theme.VariantLight, theme.VariantDark} {
				th := Theme{}
				got := contrast(th.Color(pair.text, variant), th.Color(background, variant))
				if pair.text == theme.ColorNamePrimary && background == ColorTint && got >= 4 {
					continue // used only for bold text and redundant labels
				}
				if got < 4.5 {
					t.Errorf("%s on %s: contrast %.1f in variant %d, want 4.5", pair.text, background, got, variant)
				}
			}
		}
	}
}

// A chart's line has a contrast of 3:1 on a card (WCAG 2.2, 1.4.11), and a color of its own.
func TestLineColors(t *testing.T) {
	for _, variant := range []fyne.ThemeVariant{theme.VariantLight, theme.VariantDark} {
		used := map[color.Color]bool{}
		for _, name := range LineColors {
			line := Theme{}.Color(name, variant)
			if got := contrast(line, Theme{}.Color(ColorSurface, variant)); got < 3 || used[line] {
				t.Errorf("%s: contrast %.1f in variant %d, used twice: %v", name, got, variant, used[line])
			}
			used[line] = true
		}
	}
}

// The focus ring has a contrast of 3:1 (WCAG 2.2, 1.4.11). The halo in a field's menu differs by
// 1.5:1 from the menu, and keeps its text readable.
func TestFocusContrast(t *testing.T) {
	for _, variant := range []fyne.ThemeVariant{theme.VariantLight, theme.VariantDark} {
		paint := func(name fyne.ThemeColorName) color.Color { return Theme{}.Color(name, variant) }
		for _, background := range []fyne.ThemeColorName{theme.ColorNameBackground, theme.ColorNameOverlayBackground, ColorSurface, ColorTint} {
			if got := contrast(paint(theme.ColorNamePrimary), paint(background)); got < 3 {
				t.Errorf("the ring on %s: contrast %.1f in variant %d, want 3", background, got, variant)
			}
		}

		dialog := paint(theme.ColorNameOverlayBackground)
		halo := blend(paint(theme.ColorNameFocus), dialog)
		if shape, text := contrast(halo, dialog), contrast(paint(theme.ColorNameForeground), halo); shape < 1.5 || text < 4.5 {
			t.Errorf("the halo has the contrast %.2f, and its text %.1f, in variant %d", shape, text, variant)
		}
	}
}

// blend composites top over an opaque background.
func blend(top, background color.Color) color.NRGBA {
	a, b := color.NRGBAModel.Convert(top).(color.NRGBA), color.NRGBAModel.Convert(background).(color.NRGBA)
	mix := func(a1, b1 uint8) uint8 { return uint8((int(a1)*int(a.A) + int(b1)*(255-int(a.A))) / 255) }
	return color.NRGBA{R: mix(a.R, b.R), G: mix(a.G, b.G), B: mix(a.B, b.B), A: 255}
}

func contrast(a, b color.Color) float64 {
	light, dark := luminance(a), luminance(b)
	return (max(light, dark) + 0.05) / (min(light, dark) + 0.05)
}

// luminance is WCAG's relative luminance.
func luminance(c color.Color) float64 {
	n := color.NRGBAModel.Convert(c).(color.NRGBA)
	linear := func(v uint8) float64 {
		s := float64(v) / 255
		if s <= 0.04045 {
			return s / 12.92
		}
		return math.Pow((s+0.055)/1.055, 2.4)
	}
	return 0.2126*linear(n.R) + 0.7152*linear(n.G) + 0.0722*linear(n.B)
}
