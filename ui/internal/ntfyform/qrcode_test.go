package ntfyform

import (
	"strings"
	"testing"

	"fyne.io/fyne/v2/driver/software"
	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode"

	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

func TestQRCodeDecodes(t *testing.T) {
	uitest.UseApp()
	const topic = "hearth-abcdefghijklmnop"
	for server, address := range map[string]string{
		defaultServer:                 "ntfy://ntfy.sh/" + topic,
		"  http://192.0.2.20:8080/  ": "ntfy://192.0.2.20:8080/" + topic + "?secure=false",
		"https://user:secret@[2001:db8:1111:2222:3333:4444:5555:6666]:24510": "ntfy://[2001:db8:1111:2222:3333:4444:5555:6666]:24510/" + topic,
	} {
		for _, scale := range []int{1, 2} {
			q := widgets.NewQRCode()
			widgets.SetQRCode(q, subscriptionLink(server, topic))
			c := software.NewCanvas()
			c.SetPadded(false)
			c.SetScale(float32(scale))
			c.SetContent(q)
			image, err := gozxing.NewBinaryBitmapFromImage(c.Capture())
			if err != nil {
				t.Fatal(err)
			}
			read, err := qrcode.NewQRCodeReader().Decode(image, nil)
			if err != nil {
				t.Fatalf("%s at scale %d: %v", address, scale, err)
			}
			if read.GetText() != address {
				t.Errorf("read %q, want %q", read.GetText(), address)
			}
		}
	}
}

// A code for the previous server would subscribe the phone to the wrong one.
func TestInvalidServerClearsCode(t *testing.T) {
	uitest.UseApp()
	for _, server := range []string{"", "ntfy.example.com", "https://" + strings.Repeat("a", 5000)} {
		q := widgets.NewQRCode()
		widgets.SetQRCode(q, "earlier")
		widgets.SetQRCode(q, subscriptionLink(server, "topic"))
		if q.Image != nil {
			t.Errorf("%.20q has a code", server)
		}
	}
}
