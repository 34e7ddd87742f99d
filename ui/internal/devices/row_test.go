package devices

import (
	"testing"

	"hearth/relay/admin"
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
