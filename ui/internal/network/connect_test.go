package network

import (
	"testing"

	"fyne.io/fyne/v2/driver/software"
	"fyne.io/fyne/v2/test"
	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode"

	"hearth/relay/console"
	"hearth/ui/internal/uitest"
)

func TestQRCodeDecodes(t *testing.T) {
	uitest.UseApp()
	for _, address := range []string{
		"http://192.0.2.20:2451",
		"http://[2001:db8:1111:2222:3333:4444:5555:6666]:24510",
		"https://a-name-that-is-as-long-as-a-label-of-a-name-may-be-on-the-network.local:2451",
	} {
		for _, scale := range []int{1, 2} {
			q := newQRCode()
			if err := q.set(address); err != nil {
				t.Fatal(err)
			}
			c := software.NewCanvas()
			c.SetPadded(false)
			c.SetScale(float32(scale))
			c.SetContent(q.image)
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

// The dialog lists all addresses and shows no QR code for loopback.
func TestConnect(t *testing.T) {
	w := uitest.NewWindow(t)
	opened := 0
	c := NewConnectDialog(w, func(func(error)) { opened++ }, func() {})
	c.Update(console.Overview{Open: true, URLs: []string{"http://192.0.2.20:2451", "http://[2001:db8::20]:2451", "http://127.0.0.1:2451"}})
	c.Open()
	uitest.WantText(t, c.body, "http://192.0.2.20:2451", "http://[2001:db8::20]:2451", "http://127.0.0.1:2451", "this machine only", "without a key")
	if c.code.text != "http://192.0.2.20:2451" {
		t.Errorf("QR code = %q, want the LAN address", c.code.text)
	}
	c.selected = "http://127.0.0.1:2451"
	c.render()
	uitest.WantText(t, c.body, "Select a network address to get a QR code.")

	c.Update(console.Overview{URLs: []string{"http://127.0.0.1:2451"}}) // network access was turned off
	uitest.WantText(t, c.body, "Other devices cannot connect", "Allow network access to get a QR code.")
	uitest.WantNoText(t, c.body, "192.0.2.20")
	test.Tap(uitest.FindButton(t, c.body, "Allow network access…"))
	test.Tap(uitest.FindButton(t, w.Canvas().Overlays().Top(), "Allow"))
	if opened != 1 {
		t.Fatalf("got %d requests to open the network, want 1", opened)
	}
	c.Update(console.Overview{Open: true, URLs: []string{"http://192.0.2.20:2451", "http://127.0.0.1:2451"}})
	uitest.WantText(t, c.body, "scan the QR code")
	if c.dialog == nil || c.code.text != "http://192.0.2.20:2451" {
		t.Errorf("QR code = %q, want the LAN address", c.code.text)
	}
}
