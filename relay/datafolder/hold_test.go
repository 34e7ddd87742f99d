package datafolder

import (
	"log/slog"
	"testing"
)

func TestHoldFile(t *testing.T) {
	for _, c := range []struct {
		file                string
		onHold, mayBeATrial bool
	}{
		{"", false, false},
		{`{"restored": "2026-05-01T10:00:00Z"}`, false, true}, // of release 0.12
		{`{"restored": "2026-05-01T10:00:00Z", "hold": "on"}`, true, true},
		{`{"restored": "2026-05-01T10:00:00Z", "hold": "ending"}`, false, false},
		{`{"restored": "2026-05-01T10:00:00Z", "hold": "off"}`, false, false},
		{`{"restored": `, true, true},
	} {
		dir := t.TempDir()
		if c.file != "" {
			write(t, dir, HoldFile, c.file)
		}

		hold := LoadHold(dir, slog.New(slog.DiscardHandler))
		if _, active := hold.Check(); active != c.onHold {
			t.Errorf("%q: got a hold %t, want %t", c.file, active, c.onHold)
		}
		if got := MayBeTestRestore(dir); got != c.mayBeATrial {
			t.Errorf("%q: got a test restore %t, want %t", c.file, got, c.mayBeATrial)
		}
		if hold.Restored().IsZero() != (c.file == "") {
			t.Errorf("%q: got the time %v", c.file, hold.Restored())
		}
	}
}
