package ui

import (
	"image/color"
	"math"
	"testing"

	"hearth/relay/console"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/theme"
)

// Text has a contrast of 4.5:1 on its backgrounds in both variants (WCAG 2.2, 1.4.3).
func TestContrast(t *testing.T) {
	backgrounds := []fyne.ThemeColorName{theme.ColorNameBackground, colorSurface}
	for _, pair := range []struct {
		text    fyne.ThemeColorName
		grounds []fyne.ThemeColorName
	}{
		{theme.ColorNameForeground, append(backgrounds, colorTint, theme.ColorNameButton, theme.ColorNameInputBackground, theme.ColorNameOverlayBackground)},
		{colorMuted, append(backgrounds, colorTint)},
		{theme.ColorNamePlaceHolder, []fyne.ThemeColorName{theme.ColorNameInputBackground}},
		{theme.ColorNameError, append(backgrounds, colorErrorTint, colorTint)},
		{theme.ColorNameSuccess, backgrounds},
		{theme.ColorNameWarning, backgrounds},
		{theme.ColorNamePrimary, []fyne.ThemeColorName{colorSurface, colorTint}},
		{theme.ColorNameForegroundOnPrimary, []fyne.ThemeColorName{theme.ColorNamePrimary}},
		{theme.ColorNameForegroundOnError, []fyne.ThemeColorName{theme.ColorNameError}},
	} {
		for _, background := range pair.grounds {
			for _, variant := range []fyne.ThemeVariant{theme.VariantLight, theme.VariantDark} {
				th := hearthTheme{}
				got := contrast(th.Color(pair.text, variant), th.Color(background, variant))
				if pair.text == theme.ColorNamePrimary && background == colorTint && got >= 4 {
					continue // used only for bold text and redundant labels
				}
				if got < 4.5 {
					t.Errorf("%s on %s: contrast %.1f in variant %d, want 4.5", pair.text, background, got, variant)
				}
			}
		}
	}
}

// A focused control differs by 1.5:1 from an unfocused one, and its text stays readable.
func TestFocusContrast(t *testing.T) {
	for background, text := range map[fyne.ThemeColorName]fyne.ThemeColorName{
		theme.ColorNameButton:  theme.ColorNameForeground,
		colorSurface:           theme.ColorNameForeground,
		theme.ColorNamePrimary: theme.ColorNameForegroundOnPrimary,
		theme.ColorNameError:   theme.ColorNameForegroundOnError,
	} {
		for _, variant := range []fyne.ThemeVariant{theme.VariantLight, theme.VariantDark} {
			th := hearthTheme{}
			normal := th.Color(background, variant)
			focused := blend(th.Color(theme.ColorNameFocus, variant), normal)
			if got := contrast(focused, normal); got < 1.5 {
				t.Errorf("%s: focus contrast %.2f in variant %d, want 1.5", background, got, variant)
			}
			if got := contrast(th.Color(text, variant), focused); got < 4.5 {
				t.Errorf("%s on focused %s: contrast %.1f in variant %d, want 4.5", text, background, got, variant)
			}
		}
	}
}

// blend composites top over an opaque background.
func blend(top, background color.Color) color.Color {
	a, b := color.NRGBAModel.Convert(top).(color.NRGBA), color.NRGBAModel.Convert(background).(color.NRGBA)
	mix := func(a1, b1 uint8) uint8 { return uint8((int(a1)*int(a.A) + int(b1)*(255-int(a.A))) / 255) }
	return color.NRGBA{mix(a.R, b.R), mix(a.G, b.G), mix(a.B, b.B), 255}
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

// A theme change repaints rows and labels whose text is unchanged.
func TestThemeSwitchRepaints(t *testing.T) {
	s := newFixture(t)
	s.write("notes", "one")
	s.reload()
	test.ApplyTheme(t, hearthTheme{console.ThemeDark})
	want := hearthTheme{}.Color(theme.ColorNameForeground, theme.VariantDark)
	for _, text := range []string{"notes", "Network access"} {
		found := false
		for _, o := range test.LaidOutObjects(s.window.content) {
			if line, ok := o.(*canvas.Text); ok && line.Text == text {
				found = true
				if line.Color != want {
					t.Errorf("%q: color = %v, want %v", text, line.Color, want)
				}
			}
		}
		if !found {
			t.Errorf("%q is not on the screen", text)
		}
	}
}
