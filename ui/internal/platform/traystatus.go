package platform

import (
	"bytes"
	"strings"

	"fyne.io/fyne/v2"

	"hearth/assets"
	"hearth/relay/console"
	"hearth/ui/internal/style"
)

// trayStatus is the relay status that the tray icon shows.
type trayStatus int

const (
	statusLocal trayStatus = iota // reachable from this machine only
	statusOpen                    // open to the network
	statusError                   // needs attention
)

func statusOf(o console.Overview) trayStatus {
	switch {
	case o.Problem != "" || len(o.Damaged) > 0:
		return statusError
	case o.Open:
		return statusOpen
	default:
		return statusLocal
	}
}

// iconOverlays are drawn on the lower right corner of the icon: a ring and a warning
// sign. They differ in shape for color-blind users.
var iconOverlays = map[trayStatus]string{
	statusOpen:  `<circle cx="48" cy="48" r="16" fill="#FFFFFF"/><circle cx="48" cy="48" r="14" fill="#2E7D4F"/><circle cx="48" cy="48" r="6" fill="#FFFFFF"/>`,
	statusError: `<path fill="#FFFFFF" d="M46 24 66 64H26z"/><path fill="#B3261E" d="M46 29 62 62H30z"/><path fill="#FFFFFF" d="M44 40H48V51H44z M44 54H48V58H44z"/>`,
}

func (s trayStatus) icon() fyne.Resource {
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
	default:
		return "this machine only"
	}
}
