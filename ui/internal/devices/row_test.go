package devices

import (
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/ui/internal/style"
)

func TestAddressAndVersion(t *testing.T) {
	for want, key := range map[string]admin.Key{
		"192.0.2.7":                   {Address: "192.0.2.7"},
		"192.0.2.7 · version unknown": {Address: "192.0.2.7", Linked: true},
		"192.0.2.7 · Hearth v0.12.0":  {Address: "192.0.2.7", Linked: true, Version: "v0.12.0"},
		"Hearth dev":                  {Version: "dev"},
	} {
		if got := addressAndVersion(key); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestState(t *testing.T) {
	current := admin.Fetch{KeyID: "1", Position: 4, Head: 4}
	refused := func(code protocol.Code) admin.Fetch {
		return admin.Fetch{KeyID: "1", Refusal: &admin.Refusal{Code: code}}
	}
	for _, test := range []struct {
		alert   string
		fetches []admin.Fetch
		want    string
		color   fyne.ThemeColorName
	}{
		{"", nil, "Unknown", style.ColorMuted},
		{"", []admin.Fetch{current}, "Up to date", theme.ColorNameSuccess},
		{"", []admin.Fetch{{KeyID: "1", Head: 4}, current}, "Behind", style.ColorMuted},
		{admin.SyncAlertRaised, []admin.Fetch{current}, "Not syncing", theme.ColorNameWarning},
		{"", []admin.Fetch{refused("cursor_ahead"), current}, "Cannot sync", theme.ColorNameWarning},
		{"", []admin.Fetch{refused("epoch_behind"), current}, "Needs update", theme.ColorNameWarning},
	} {
		got, color := State(admin.Key{SyncAlert: test.alert}, test.fetches)
		if got != test.want || color != test.color {
			t.Errorf("got %q in %s, want %q in %s", got, color, test.want, test.color)
		}
	}
}
