package tray

import (
	"bytes"
	"image/png"
	"path"
	"testing"

	"fyne.io/fyne/v2/test"
)

// Fyne draws an icon off the UI thread if its name or content is that of an SVG.
func TestTrayIconsAreBitmaps(t *testing.T) {
	test.NewTempApp(t)
	pictures := make(map[string]bool)
	for s := range statusError + 1 {
		icon := s.icon()
		config, err := png.DecodeConfig(bytes.NewReader(icon.Content()))
		if err != nil || config.Width != iconSize || path.Ext(icon.Name()) != ".png" {
			t.Errorf("%s: width %d, error %v", icon.Name(), config.Width, err)
		}
		pictures[string(icon.Content())] = true
	}
	if len(pictures) != 3 {
		t.Errorf("got %d different pictures, want 3", len(pictures))
	}
}
