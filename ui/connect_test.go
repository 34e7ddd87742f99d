package ui

import (
	"errors"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/software"
	"fyne.io/fyne/v2/test"
	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode"

	"hearth/relay/console"
)

func TestQRCodeDecodes(t *testing.T) {
	test.NewTempApp(t).Settings().SetTheme(hearthTheme{})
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
	s := newFixture(t)
	c := s.window.connect
	c.update(console.Overview{Open: true, URLs: []string{"http://192.0.2.20:2451", "http://[2001:db8::20]:2451", "http://127.0.0.1:2451"}})
	c.open()
	wantText(t, c.body, "http://192.0.2.20:2451", "http://[2001:db8::20]:2451", "http://127.0.0.1:2451", "this machine only", "without a key")
	if c.code.text != "http://192.0.2.20:2451" {
		t.Errorf("QR code = %q, want the LAN address", c.code.text)
	}
	c.selected = "http://127.0.0.1:2451"
	c.render()
	wantText(t, c.body, "Select a network address to get a QR code.")

	c.update(console.Overview{URLs: []string{"http://127.0.0.1:2451"}}) // network access was turned off
	wantText(t, c.body, "Other devices cannot connect")
	wantNoText(t, c.body, "192.0.2.20")
	test.Tap(findButton(t, c.body, "Allow network access…"))
	test.Tap(findButton(t, s.canvas.Overlays().Top(), "Allow"))
	s.drain()
	if len(s.changes) != 1 || s.changes[0].Open == nil || !*s.changes[0].Open {
		t.Fatalf("sent %+v", s.changes)
	}
	c.update(console.Overview{Open: true, URLs: []string{"http://192.0.2.20:2451", "http://127.0.0.1:2451"}})
	wantText(t, c.body, "scan the QR code")
	if c.dialog == nil || c.code.text != "http://192.0.2.20:2451" {
		t.Errorf("QR code = %q, want the LAN address", c.code.text)
	}
}

func TestConnectStartsSelfTest(t *testing.T) {
	s := newFixture(t)
	c := s.window.connect
	c.update(console.Overview{Open: true, URLs: []string{"http://192.0.2.20:2451"}})
	c.open()
	test.Tap(findButton(t, c.body, "Test the network"))
	if s.canvas.Overlays().Top() != nil || s.window.current.Load() != int32(s.window.screenIndex(s.window.network)) {
		t.Error("the Network screen is not shown")
	}
	wantText(t, s.window.network.test.content, "Testing discovery")
	s.drain()
}

func TestConnectOpenFails(t *testing.T) {
	s := newFixture(t)
	c := s.window.connect
	c.update(console.Overview{URLs: []string{"http://127.0.0.1:2451"}})
	c.open()
	test.Tap(findButton(t, c.body, "Allow network access…"))
	s.err = errors.New("the port is taken")
	test.Tap(findButton(t, s.canvas.Overlays().Top(), "Allow"))
	s.drain()
	wantText(t, c.body, "The port is taken.")
}

// Esc closes a dialog, and F1 works while a sidebar item has focus.
func TestDialogsByKeyboard(t *testing.T) {
	s := newFixture(t)
	s.window.connect.open()
	s.canvas.OnTypedKey()(&fyne.KeyEvent{Name: fyne.KeyEscape})
	if s.canvas.Overlays().Top() != nil || s.window.connect.dialog != nil {
		t.Error("Esc did not close the dialog")
	}
	s.window.sidebar.items[0].TypedKey(&fyne.KeyEvent{Name: helpKey})
	top := s.canvas.Overlays().Top()
	if top == nil {
		t.Fatal("F1 opened no dialog")
	}
	wantText(t, top, "Keyboard shortcuts", "Ctrl+1", "Show Overview", "Show Settings", "Ctrl+F", "Esc")
}

// A screen without a filter falls back to the stream filter.
func TestFindFilter(t *testing.T) {
	s := newFixture(t)
	for _, test := range []struct {
		screen screen
		want   fyne.Focusable
	}{
		{s.window.refusals, s.window.refusals.filter.text},
		{s.window.streams, s.window.streams.filter},
		{s.window.overview, s.window.streams.filter},
	} {
		s.write("notes", "one")
		s.post("notes", []byte("no CBOR"))
		s.reload()
		s.window.showScreen(test.screen)
		s.reload()
		s.window.focusFilter()
		s.reload()
		if got := s.canvas.Focused(); got != test.want {
			t.Errorf("%s: the focus is on %T", test.screen.title(), got)
		}
	}
}
