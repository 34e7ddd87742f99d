package platform

import (
	"net"
	"strings"
	"testing"
)

func TestCheckDisplay(t *testing.T) {
	// Fake a display with an unused number.
	l, err := net.Listen("unix", "@/tmp/.X11-unix/X64123")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for _, test := range []struct {
		display, wayland string
		want             string // substring of the error; empty for success
	}{
		{"", "", "DISPLAY is not set"},
		{":64123", "", ""},
		{":64123.0", "", ""},
		{"unix:64123", "", ""},
		{":64124", "", "cannot connect"},
		{"127.0.0.1:59535", "", "cannot connect"}, // TCP port 65535
		{"nonsense", "", "invalid display name"},
		{":-1", "", "invalid display name"},
		{"", "wayland-0", ""},
	} {
		t.Setenv("DISPLAY", test.display)
		t.Setenv("WAYLAND_DISPLAY", test.wayland)
		err := CheckDisplay()
		switch {
		case test.want == "" && err != nil:
			t.Errorf("DISPLAY=%q: %v", test.display, err)
		case test.want != "" && err == nil:
			t.Errorf("DISPLAY=%q: got nil, want an error", test.display)
		case err != nil && (!strings.Contains(err.Error(), test.want) || !strings.Contains(err.Error(), "hearth serve")):
			t.Errorf("DISPLAY=%q: %v", test.display, err)
		}
	}
}
