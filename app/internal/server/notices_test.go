package server

import (
	"strings"
	"testing"
)

func TestMacAdviceNamesPermissionFirst(t *testing.T) {
	for _, goos := range []string{"darwin", "linux", "windows"} {
		advice := notAnnouncedAdvice(goos, "No route to host.", "192.0.2.7:2451", false)
		first, _, namesVPN := strings.Cut(advice, "VPN")
		if !namesVPN || strings.Contains(first, "Privacy & Security, Local Network") != (goos == "darwin") {
			t.Errorf("%s: got %q", goos, advice)
		}
	}
}
