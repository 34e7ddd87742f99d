package windowtest

import (
	"fmt"
	"image"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
)

// geometry returns the window's rectangle with its frame, and its least width, which follows the scale.
func (p guiSession) geometry(t *testing.T) (frame image.Rectangle, minWidth int) {
	t.Helper()
	id := p.desktop.waitForWindow(t)
	text := p.desktop.run(t, "xwininfo", "-id", id) + p.desktop.run(t, "xprop", "-id", id)
	scan := func(label, format string, values ...any) {
		_, rest, _ := strings.Cut(text, label)
		_, _ = fmt.Sscanf(rest, format, values...) // the caller tries again
	}

	var x, y, width, height, left, right, top, bottom int
	scan("Absolute upper-left X:", "%d", &x)
	scan("Absolute upper-left Y:", "%d", &y)
	scan("Width:", "%d", &width)
	scan("Height:", "%d", &height)
	scan("_NET_FRAME_EXTENTS(CARDINAL) =", "%d, %d, %d, %d", &left, &right, &top, &bottom)
	scan("minimum size:", "%d", &minWidth)
	return image.Rect(x-left, y-top, x+width+right, y+height+bottom), minWidth
}

// wantScale waits until the window has a scale, in percent, and lies within the screen. It returns the frame.
func (p guiSession) wantScale(t *testing.T, percent, width, height int) (frame image.Rectangle) {
	t.Helper()
	needTools(t, "xwininfo", "xprop")
	minWidth := 0
	defer func() {
		if t.Failed() {
			t.Logf("the window is at %v, and at least %d wide", frame, minWidth)
		}
	}()

	apptest.Eventually(t, fmt.Sprintf("the window fits at %d%%", percent), func() bool {
		frame, minWidth = p.geometry(t)
		return frame.In(image.Rect(0, 0, width, height)) && minWidth/10 == 680*percent/1000
	})
	return frame
}

// saveState skips the welcome, whose least width differs, and saves further members of window.json.
func (p guiSession) saveState(t *testing.T, members string) {
	t.Helper()
	state := "{" + strings.TrimSuffix(`"welcomed": true, `+members, ", ") + "}"
	if err := os.WriteFile(filepath.Join(p.data, "window.json"), []byte(state), 0o600); err != nil {
		t.Fatal(err)
	}
}

func (p guiSession) setXftDPI(t *testing.T, dpi int) {
	t.Helper()
	needTools(t, "xprop")
	p.desktop.run(t, "xprop", "-root", "-f", "RESOURCE_MANAGER", "8s", "-set", "RESOURCE_MANAGER", fmt.Sprintf("Xft.dpi:\t%d\n", dpi))
}

func TestWindowFitsItsMonitor(t *testing.T) {
	for _, test := range []struct {
		name                  string
		width, height, xftDPI int
		variable, state       string
		percent               int
	}{
		{name: "laptop", width: 1366, height: 768, percent: 100},
		{name: "saved on a larger monitor", width: 1366, height: 768, state: `"width": 3000, "height": 1600`, percent: 100},
		{name: "150 percent", width: 1920, height: 1080, xftDPI: 144, percent: 150},
		{name: "too large a scale", width: 1366, height: 768, xftDPI: 192, state: `"text_size": 200`, percent: 120},
		{name: "4K", width: 3840, height: 2160, xftDPI: 192, percent: 200},
		{name: "FYNE_SCALE", width: 3840, height: 2160, xftDPI: 192, variable: "1.2", state: `"text_size": 150`, percent: 120},
	} {
		t.Run(test.name, func(t *testing.T) {
			p := newGUISession(t, `{"port": 0}`, "-screen", "0", fmt.Sprintf("%dx%dx24", test.width, test.height))
			if test.xftDPI > 0 {
				p.setXftDPI(t, test.xftDPI)
			}
			p.saveState(t, test.state)
			t.Setenv("FYNE_SCALE", test.variable)

			p.start(t)
			p.wantScale(t, test.percent, test.width, test.height)
		})
	}
}

func TestTextSize(t *testing.T) {
	needTools(t, "tesseract", "convert")
	const width, height = screenWidth, screenHeight
	p := newGUISession(t, `{"port": 0}`)
	p.saveState(t, "")
	wait := p.start(t)
	frame := p.wantScale(t, 100, width, height)

	for _, step := range []struct {
		key     string
		percent int
	}{{"ctrl+plus", 110}, {"ctrl+equal", 120}, {"ctrl+0", 100}, {"ctrl+minus", 90}, {"ctrl+KP_Add", 100}, {"ctrl+plus", 110}} {
		p.desktop.press(t, step.key)
		apptest.Eventually(t, step.key+" keeps the window's place", func() bool { return p.wantScale(t, step.percent, width, height) == frame })
	}
	p.desktop.quit(t)
	wait()

	wait = p.start(t)
	p.wantScale(t, 110, width, height)
	p.desktop.quit(t)
	wait()
}

func TestSecondStartKeepsThePlace(t *testing.T) {
	const width, height = 1920, 1080
	p := newGUISession(t, `{"port": 0}`, "-screen", "0", "1920x1080x24")
	p.saveState(t, "")
	p.start(t)
	p.waitForRelay(t)
	frame := p.wantScale(t, 100, width, height)
	p.desktop.settledFrame(t) // the window is still being fitted when it appears

	for range 2 {
		p.desktop.run(t, "xdotool", "search", "--onlyvisible", "--name", "^Hearth$", "windowminimize", "--sync")
		p.wantVisible(t, false, "the window is minimized")
		p.startAgain(t)
		apptest.Eventually(t, "the window is back in its place", func() bool { return p.wantScale(t, 100, width, height) == frame })
	}
}

// A laptop with a closed lid has no monitor. The window opens all the same, and follows the monitor.
func TestStartWithoutMonitor(t *testing.T) {
	needTools(t, "xrandr", "tesseract", "convert")
	for _, flags := range [][]string{nil, {"--minimized"}} {
		t.Run(fmt.Sprint(flags), func(t *testing.T) {
			p := newGUISession(t, `{"port": 0}`)
			p.saveState(t, `"width": 3000, "height": 1600`)
			p.desktop.run(t, "xrandr", "--output", "screen", "--off", "--fb", fmt.Sprintf("%dx%d", screenWidth, screenHeight))
			c := p.command(t, flags...)
			stderr := startProcess(t, c)
			p.waitForRelay(t)
			p.startAgain(t)

			p.desktop.run(t, "xrandr", "--output", "screen", "--mode", fmt.Sprintf("%dx%d", screenWidth, screenHeight))
			p.wantScale(t, 100, screenWidth, screenHeight)
			p.desktop.quit(t)
			if err := c.Wait(); err != nil || strings.Contains(stderr.String(), "panic") {
				t.Errorf("got %v:\n%s", err, stderr)
			}
		})
	}
}

// The window follows a smaller resolution, and survives a monitor that goes off.
func TestMonitorChanges(t *testing.T) {
	needTools(t, "xrandr")
	p := newGUISession(t, `{"port": 0}`)
	p.saveState(t, "")
	p.start(t)
	p.wantScale(t, 100, screenWidth, screenHeight)

	size := fmt.Sprintf("%dx%d", screenWidth, screenHeight)
	for range 20 {
		p.desktop.run(t, "xrandr", "--output", "screen", "--off", "--fb", size)
		p.desktop.run(t, "xrandr", "--output", "screen", "--mode", size)
	}

	p.desktop.run(t, "xrandr", "--newmode", "small", "60", "1024", "1030", "1040", "1050", "700", "710", "720", "730")
	p.desktop.run(t, "xrandr", "--addmode", "screen", "small")
	p.desktop.run(t, "xrandr", "--output", "screen", "--mode", "small", "--fb", size)
	p.wantScale(t, 100, 1024, 700)
}
