package platform

import (
	"math"
	"os"
	"strconv"
)

// Fyne has no API for one app's scale, and its settings file belongs to all Fyne apps. So Hearth sets
// Fyne's variables in its own process, and keeps them from the programs that it opens.
const (
	scaleVariable   = "FYNE_SCALE"
	densityVariable = "FYNE_DISABLE_DPI_DETECTION"
	themeVariable   = "FYNE_THEME"
)

// userVariables holds the values with which the process has started.
var userVariables = map[string]string{scaleVariable: os.Getenv(scaleVariable), densityVariable: os.Getenv(densityVariable)}

// setVariable sets a variable, or removes it if value is empty.
func setVariable(name, value string) {
	if value == "" {
		_ = os.Unsetenv(name) // cannot fail for a valid name
		return
	}
	_ = os.Setenv(name, value)
}

// withUserVariables calls start, which starts another program, with the user's own variables.
func withUserVariables(start func() error) error {
	own := make(map[string]string)
	for name, value := range userVariables {
		own[name] = os.Getenv(name)
		setVariable(name, value)
	}

	err := start()
	for name, value := range own {
		setVariable(name, value)
	}
	return err
}

// FixedScale returns the factor in the user's FYNE_SCALE, or 0 if there is none.
func FixedScale() float32 {
	factor, err := strconv.ParseFloat(userVariables[scaleVariable], 32)
	if err != nil || !(factor > 0) {
		return 0
	}
	return float32(factor)
}

// WantedScale returns the scale for a text size, which is 1 by default. fyneFactor is from the settings
// that all Fyne apps share, or 0.
func (m Monitor) WantedScale(textSize, fyneFactor float32) float32 {
	if fyneFactor <= 0 {
		fyneFactor = 1
	}

	scale := m.Scale * fyneFactor
	if m.Desktop > 1 {
		scale = max(scale, m.Desktop)
	}
	scale *= textSize

	if factor := FixedScale(); factor > 0 {
		scale = m.Scale * factor
	}
	return float32(math.Round(float64(scale)*10) / 10)
}

// RequestScale sets the scale on m. Fyne reads it when it creates a window, and when the theme is set.
func (m Monitor) RequestScale(scale float32) {
	factor := scale / m.Scale
	if m.Desktop > 1 { // on a denser monitor, Fyne would multiply the desktop's scale by its own
		setVariable(densityVariable, "1")
		factor = scale
	}
	setVariable(scaleVariable, strconv.FormatFloat(float64(factor), 'f', 4, 32))
}

// IgnoreSystemTheme keeps Fyne from following the system's theme. Call it before the app runs.
func IgnoreSystemTheme() { setVariable(themeVariable, "light") }
