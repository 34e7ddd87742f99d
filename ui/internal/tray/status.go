package tray

import (
	"bytes"
	"image/png"
	"runtime"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/driver/software"

	"hearth/assets"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/style"
)

// trayStatus is the relay or link status that the tray icon shows.
type trayStatus int

const (
	statusLocal      trayStatus = iota // reachable from this computer only
	statusOpen                         // open to the network
	statusShared                       // reachable with a key
	statusHardToFind                   // shared, but without a LAN address or an announcement
	statusConnecting
	statusConnected
	statusOffline
	statusUnreachable
	statusRevoked
	statusError // needs attention
)

// statusOf rests on the settings, the addresses and the announcement, which the relay polls every two seconds.
func statusOf(o admin.Overview) trayStatus {
	switch {
	case o.Open:
		return statusOpen
	case o.Shared && problem.List(o.Problems).Has(problem.NoLANAddress, problem.NotAnnounced):
		return statusHardToFind
	case o.Shared:
		return statusShared
	default:
		return statusLocal
	}
}

func linkStatusOf(s computer.LinkState) trayStatus {
	switch s.Status {
	case computer.LinkConnected:
		return statusConnected
	case computer.LinkUnreachable:
		if s.Offline {
			return statusOffline
		}
		return statusUnreachable
	case computer.LinkRevoked:
		return statusRevoked
	default:
		return statusConnecting
	}
}

// Overlays are drawn on the lower right corner of the icon: a ring and a warning
// sign. They differ in shape for color-blind users.
const (
	ringOverlay    = `<circle cx="48" cy="48" r="16" fill="#FFFFFF"/><circle cx="48" cy="48" r="14" fill="#2E7D4F"/><circle cx="48" cy="48" r="6" fill="#FFFFFF"/>`
	warningOverlay = `<path fill="#FFFFFF" d="M46 24 66 64H26z"/><path fill="#B3261E" d="M46 29 62 62H30z"/><path fill="#FFFFFF" d="M44 40H48V51H44z M44 54H48V58H44z"/>`
)

var iconOverlays = map[trayStatus]string{
	statusOpen: ringOverlay, statusShared: ringOverlay, statusHardToFind: ringOverlay, statusConnected: ringOverlay,
	statusError: warningOverlay, statusUnreachable: warningOverlay, statusRevoked: warningOverlay,
}

// iconSize is the side of the tray icon in pixels, as in Fyne.
const iconSize = 64

// icon returns the icon in a format that the tray takes as it is. Call it on the UI thread.
// Fyne would draw an SVG on the goroutine that starts the tray, which races with the window.
func (s trayStatus) icon() fyne.Resource {
	svg := s.svg()
	if runtime.GOOS == "darwin" { // the system draws it
		return svg
	}

	c := software.NewTransparentCanvas()
	c.SetPadded(false)
	c.SetContent(canvas.NewImageFromResource(svg))
	c.Resize(fyne.NewSquareSize(iconSize))

	var data bytes.Buffer
	_ = png.Encode(&data, c.Capture()) // fails only for an empty image
	return fyne.NewStaticResource(svg.Name()+".png", data.Bytes())
}

func (s trayStatus) svg() fyne.Resource {
	if iconOverlays[s] == "" {
		return style.AppIcon
	}
	end := []byte("</svg>")
	name := strings.ReplaceAll(s.String(), " ", "-")
	return fyne.NewStaticResource("hearth-"+name+".svg", bytes.Replace(assets.Icon, end, append([]byte(iconOverlays[s]), end...), 1))
}

func (s trayStatus) String() string {
	switch s {
	case statusError:
		return "needs attention"
	case statusOpen:
		return "open to this network"
	case statusShared:
		return "shared on this network"
	case statusHardToFind:
		return "shared but devices may not find it"
	case statusConnecting:
		return "connecting"
	case statusConnected:
		return "connected"
	case statusOffline:
		return "offline"
	case statusUnreachable:
		return "not reachable"
	case statusRevoked:
		return "access revoked"
	default:
		return "this computer only"
	}
}
