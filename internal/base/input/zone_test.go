package input

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // as in the program

	"hearth/internal/testutil/needtest"
)

func TestCheckZone(t *testing.T) {
	needtest.Platform(t, "linux", "darwin")

	// The smallest zone file has one type of time, and one byte for its name.
	file := filepath.Join(t.TempDir(), "zone")
	data := "TZif" + strings.Repeat("\x00", 32) + "\x00\x00\x00\x01\x00\x00\x00\x01" + strings.Repeat("\x00", 7)
	if err := os.WriteFile(file, []byte(data), 0o600); err != nil {
		t.Fatal(err)
	}

	for want, values := range map[string][]string{
		"<nil>":             {"", ":", "UTC", "UTC0", "GMT0", "Europe/Berlin", ":Europe/Berlin", "EST5EDT", ":/etc/localtime", file, ":" + file},
		"remove its quotes": {`"Europe/Berlin"`, "'UTC'"},
		"line endings":      {"Europe/Berlin\r"},
		"a name such as":    {"Europe/Berln", "CET-1CEST,M3.5.0,M10.5.0/3", "UTC-3", "Local", file + "x", filepath.Dir(file)},
	} {
		for _, value := range values {
			t.Setenv("TZ", value)
			if err := CheckZone(); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("TZ=%q: got %v, want %q", value, err, want)
			}
		}
	}
}

func TestOnlyLocalTimesNeedTheZone(t *testing.T) {
	needtest.Platform(t, "linux", "darwin")
	now := time.Now()
	_ = now.String() // loads the real local zone for the other tests
	t.Setenv("TZ", "Europe/Berln")

	for _, text := range []string{"yesterday", "2026-03-14", "09:30", "2026-03-14 09:30", "2026-03-14 09:30 CET"} {
		if _, err := Time(text, now); !strings.Contains(fmt.Sprint(err), "the variable TZ") {
			t.Errorf("%s: got %v, want a refusal", text, err)
		}
	}
	for _, text := range []string{"now", "2h", "@1798603335", "2026-03-14T09:30:00Z", "2026-03-14 09:30+01:00"} {
		if _, err := Time(text, now); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}
