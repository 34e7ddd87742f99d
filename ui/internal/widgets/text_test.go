package widgets

import (
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/internal/testutil/alloctest"
	"hearth/ui/internal/uitest"
)

// Creating paragraphs must not reload fonts, which would leak megabytes each time.
func TestParagraphSharesFonts(t *testing.T) {
	uitest.UseApp()
	w := test.NewTempWindow(t, nil)
	w.Resize(fyne.NewSize(200, 60)) // each capture allocates an image
	show := func() {
		w.SetContent(SmallPrint("A text that takes more than a single line of the window."))
		w.Canvas().Capture()
	}
	show() // load the shared fonts

	allocated := alloctest.Bytes(func() {
		for range 20 {
			show()
		}
	})
	if allocated > 16<<20 {
		t.Errorf("20 short texts allocated %d MiB", allocated>>20)
	}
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
