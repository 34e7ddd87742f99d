package overview

import (
	"math"
	"testing"
	"time"

	"hearth/relay/console"
)

func TestTimeUntilFull(t *testing.T) {
	for _, test := range []struct {
		free, bytes uint64
		since       time.Duration
		want        string
	}{
		{0, 1000, time.Hour, ""},
		{1e12, 0, time.Hour, ""},
		{1e12, 1e6, time.Minute, "not enough data yet"},
		{1e9, 1e9, 24 * time.Hour, "about 60 minutes at the current rate"},
		{1e9, 1e9, 30 * time.Minute, "about 30 minutes at the current rate"},
		{10e9, 1e8, 24 * time.Hour, "about 4 days at the current rate"},
		{75e9, 5e6, 24 * time.Hour, "about 20 months at the current rate"},
		{75e9, 2e6, 24 * time.Hour, "about 4 years at the current rate"},
		{math.MaxUint64, 1, 24 * time.Hour, "more than 10 years at the current rate"},
	} {
		minutes := []console.Minute{{Bytes: test.bytes / 2}, {Bytes: test.bytes - test.bytes/2}}
		if got := timeUntilFull(test.free, minutes, test.since); got != test.want {
			t.Errorf("%d free, %d written, after %v: %q, want %q", test.free, test.bytes, test.since, got, test.want)
		}
	}
}
