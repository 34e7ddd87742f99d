// Package platform integrates with the operating system: the display connection, monitors,
// native windows and the render loop.
package platform

import (
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"
)

// headlessHint ends every error about a missing display.
const headlessHint = "run `hearth serve` to use the relay without a window"

// displayTimeout bounds connecting to a remote display. A local one responds immediately.
const displayTimeout = 2 * time.Second

// CheckDisplay returns an error with advice if no X11 or Wayland display is reachable
// on a system that needs one.
func CheckDisplay() error {
	if runtime.GOOS == "windows" || runtime.GOOS == "darwin" {
		return nil
	}
	x := os.Getenv("DISPLAY")
	switch wayland := os.Getenv("WAYLAND_DISPLAY") != ""; {
	case wayland && !builtForX():
		return nil
	case wayland && x == "":
		return errors.New("on Wayland, the window needs XWayland: install or enable it, or " + headlessHint)
	case x == "":
		return errors.New("no display found (DISPLAY is not set): " + headlessHint)
	}
	if err := dialX(x); err != nil {
		return fmt.Errorf("cannot connect to display %s (%w): %s", x, err, headlessHint)
	}
	return nil
}

// builtForX reports whether Fyne was built for X11 only, with the x11 tag.
func builtForX() bool {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return false
	}
	for _, s := range info.Settings {
		if s.Key == "-tags" {
			return slices.Contains(strings.Split(s.Value, ","), "x11")
		}
	}
	return false
}

// dialX connects to an X display named as in X(7), "DISPLAY NAMES": over TCP if the name
// has a host, otherwise over a Unix socket.
func dialX(display string) error {
	host, number, ok := strings.Cut(display, ":")
	number, _, _ = strings.Cut(number, ".")
	n, err := strconv.ParseUint(number, 10, 16)
	if !ok || err != nil {
		return errors.New("invalid display name")
	}
	if host != "" && host != "unix" {
		const xPort = 6000 // port of display 0
		return dial("tcp", net.JoinHostPort(host, strconv.FormatUint(xPort+n, 10)))
	}
	socket := "/tmp/.X11-unix/X" + strconv.FormatUint(n, 10)
	if dial("unix", "@"+socket) == nil { // abstract socket on Linux
		return nil
	}
	return dial("unix", socket)
}

func dial(network, address string) error {
	conn, err := net.DialTimeout(network, address, displayTimeout)
	if err != nil {
		return err
	}
	return conn.Close()
}
