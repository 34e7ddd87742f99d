package autostart

import (
	"path/filepath"

	"github.com/adrg/xdg"

	"hearth/app/internal/autostart/launchagent"
)

func systemLoginEntry() Entry {
	return launchagent.New(filepath.Join(xdg.Home, "Library", "LaunchAgents"))
}
