package terminal

import (
	"image"
	"image/draw"
	"strings"
	"testing"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode"
)

func TestQRCodeScans(t *testing.T) {
	const address = "https://192.168.178.120:2452/.hearth/pair#kvrhrgvmvwe6sn3rkpvwinjazw"
	var out strings.Builder
	if err := PrintQRCode(&out, address); err != nil || out.Len() > 0 {
		t.Errorf("without a terminal: %q, %v", &out, err)
	}
	if err := writeQRCode(&out, address); err != nil {
		t.Fatal(err)
	}

	const module = 4 // pixels; a character has two modules
	screen := image.NewGray(image.Rect(0, 0, 80*module, 24*2*module))
	text := strings.NewReplacer("\x1b[97;40m", "", "\x1b[0m", "").Replace(out.String())
	for row, line := range strings.Split(text, "\n") {
		for x, char := range []rune(line) {
			for half, white := range []string{"█▀", "█▄"} {
				if y := 2*row + half; strings.ContainsRune(white, char) {
					draw.Draw(screen, image.Rect(x*module, y*module, (x+1)*module, (y+1)*module), image.White, image.Point{}, draw.Src)
				}
			}
		}
	}

	bitmap, err := gozxing.NewBinaryBitmapFromImage(screen)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := qrcode.NewQRCodeReader().Decode(bitmap, nil); err != nil || got.GetText() != address {
		t.Errorf("got %v, %v from\n%s", got, err, text)
	}
}
