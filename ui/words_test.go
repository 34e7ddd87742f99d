package ui

import (
	"runtime"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
)

// Creating paragraphs must not reload fonts, which would leak megabytes each time.
func TestParagraphSharesFonts(t *testing.T) {
	test.NewTempApp(t).Settings().SetTheme(hearthTheme{})
	w := test.NewTempWindow(t, nil)
	w.Resize(fyne.NewSize(400, 300))
	show := func() {
		w.SetContent(smallPrint("A text that takes more than a single line of the window."))
		w.Canvas().Capture()
	}
	show() // load the shared fonts
	before := heapInUse()
	for range 20 {
		show()
	}
	if grown := heapInUse() - before; grown > 16<<20 {
		t.Errorf("20 short texts took %d MB", grown>>20)
	}
}

// heapInUse returns the size of the live heap in bytes.
func heapInUse() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func TestParagraphHasNoPadding(t *testing.T) {
	test.NewTempApp(t).Settings().SetTheme(hearthTheme{})
	p := smallPrint("word")
	test.NewTempWindow(t, p)
	line := fyne.MeasureText("word", p.Theme().Size(p.style.SizeName), p.style.TextStyle)
	p.Resize(fyne.NewSize(line.Width+2, line.Height))
	if got := p.MinSize(); got.Height > line.Height+1 {
		t.Errorf("height = %v, want %v", got.Height, line.Height)
	}
}
