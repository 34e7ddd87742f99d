package synccmd

import (
	"testing"
	"time"
)

var now = time.Date(2026, 3, 14, 9, 30, 0, 0, time.FixedZone("", 3600))

func TestParseMoment(t *testing.T) {
	for text, want := range map[string]string{
		"2026-03-01":                "2026-03-01 23:59:59",
		"2026-03-14":                "2026-03-14 23:59:59",
		"2026-03-01 8:05":           "2026-03-01 08:05:00",
		"2026-03-01 08:05:09":       "2026-03-01 08:05:09",
		"2026-03-01t08:05:09z":      "2026-03-01 09:05:09",
		"2026-03-01T08:05:09-02:00": "2026-03-01 11:05:09",
		"Yesterday":                 "2026-03-13 23:59:59",
		" yesterday  18:00":         "2026-03-13 18:00:00",
		"09:00":                     "2026-03-14 09:00:00",
		"2h":                        "2026-03-14 07:30:00",
		"3 days ago":                "2026-03-11 09:30:00",
		"1m":                        "2026-03-14 09:29:00",
		"1H30M":                     "2026-03-14 08:00:00",
		"PT5M":                      "2026-03-14 09:25:00",
		"1 Month ago":               "2026-02-12 09:30:00",
		"1M":                        "",
		"1Y6M ago":                  "",
		"1mo":                       "",
		"01.03.2026":                "",
		"9:00 PM":                   "",
		"10:00":                     "",
		"2026-03-15":                "",
		"2026-02-30":                "",
		"03/01/2026":                "",
		"-2h":                       "2026-03-14 07:30:00",
		"-2h ago":                   "",
		"2":                         "",
		"":                          "",
	} {
		at, err := parseMoment(text, now)
		if got := at.In(now.Location()).Format(time.DateTime); (err != nil) != (want == "") || err == nil && got != want {
			t.Errorf("parseMoment(%q) = %s, %v; want %q", text, got, err, want)
		}
	}
}

func FuzzParseMoment(f *testing.F) {
	for _, seed := range []string{"yesterday 18:00", "0001-01-01T00:00:00Z", "2h ago"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if at, err := parseMoment(text, now); err == nil && (at.IsZero() || at.After(now.Add(24*time.Hour))) {
			t.Errorf("parseMoment(%q) = %v", text, at)
		}
	})
}
