package autostart

import (
	"path/filepath"

	"github.com/adrg/xdg"
)

func systemLoginEntry() Entry {
	return launchAgent{filepath.Join(xdg.Home, "Library", "LaunchAgents", agentLabel+".plist")}
}
