package refusal

import (
	"testing"
	"time"

	"hearth/relay/admin"
)

func TestDetails(t *testing.T) {
	now := time.Date(2026, 5, 1, 12, 0, 0, 0, time.Local)
	keys := []admin.Key{
		{ID: "a", Name: "laptop", Address: "192.0.2.7", LastSeen: now},
		{ID: "b", Name: "old phone", Address: "192.0.2.7", LastSeen: now.AddDate(0, -1, 0)},
		{ID: "c", Name: "dashboard", Address: "127.0.0.1", LastSeen: now},
		{ID: "d", Name: "no address", LastSeen: now},
	}
	for want, r := range map[string]admin.Refusal{
		"old phone (192.0.2.7) · POST /reflex/v1/event · 2,002 times since 08:55": {
			Client: "192.0.2.7", Key: "b", Method: "POST", Path: "/reflex/v1/event", Times: 2002, First: now.Add(-185 * time.Minute),
		},
		"192.0.2.8 · write to notes · PUT /x · 2 times since 2026-04-30 12:00": {
			Client: "192.0.2.8", Action: admin.ActionWrite, Stream: "notes", Method: "PUT", Path: "/x", Times: 2, First: now.AddDate(0, 0, -1),
		},
		"192.0.2.8 · GET /x · space work":                 {Client: "192.0.2.8", Space: "work", Method: "GET", Path: "/x"},
		"192.0.2.7 (last used by laptop) · TLS handshake": {Client: "192.0.2.7", Code: "tls_failed"},
		"study (127.0.0.1) · pairing":                     {Client: "127.0.0.1", Code: "pairing_unfinished"},
		"key e (::1) · use the relay":                     {Client: "::1", Key: "e"},
		" · use the relay":                                {},
	} {
		if got := Details(r, keys, "study", now); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
