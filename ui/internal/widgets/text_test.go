package widgets

import (
	"runtime"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/ui/internal/uitest"
)

// Creating paragraphs must not reload fonts, which would leak megabytes each time.
func TestParagraphSharesFonts(t *testing.T) {
	uitest.UseApp()
	w := test.NewTempWindow(t, nil)
	w.Resize(fyne.NewSize(400, 300))
	show := func() {
		w.SetContent(SmallPrint("A text that takes more than a single line of the window."))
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
	uitest.UseApp()
	p := SmallPrint("word")
	test.NewTempWindow(t, p)
	line := fyne.MeasureText("word", p.Theme().Size(p.Style.SizeName), p.Style.TextStyle)
	p.Resize(fyne.NewSize(line.Width+2, line.Height))
	if got := p.MinSize(); got.Height > line.Height+1 {
		t.Errorf("height = %v, want %v", got.Height, line.Height)
	}
}

func TestEllipsis(t *testing.T) {
	style := fyne.TextStyle{}
	for _, text := range []string{"notes", "a-name-that-is-as-long-as-a-name-may-be", "жаркое лето", ""} {
		full := fyne.MeasureText(text, 13, style).Width
		for _, middle := range []bool{false, true} {
			if got := ellipsis(text, middle, full, 13, style); got != text {
				t.Errorf("ellipsis(%q) = %q, want it unchanged", text, got)
			}
		}
		if text == "" {
			continue
		}
		narrow := full - 1
		got := ellipsis(text, false, narrow, 13, style)
		if runes := []rune(got); runes[len(runes)-1] != '…' || fyne.MeasureText(got, 13, style).Width > narrow {
			t.Errorf("ellipsis(%q) = %q, want a prefix that fits", text, got)
		}
		got = ellipsis(text, true, narrow, 13, style)
		begin, end, _ := strings.Cut(got, "…")
		ends := begin != "" && end != "" && strings.HasPrefix(text, begin) && strings.HasSuffix(text, end)
		if fits := fyne.MeasureText(got, 13, style).Width <= narrow; !ends || !fits {
			t.Errorf("ellipsis(%q) = %q, want both ends within the width", text, got)
		}
	}
}
