package input

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func TestDuration(t *testing.T) {
	for want, texts := range map[time.Duration][]string{
		0:                {"0", "PT0S", "0d", "00:00"},
		90 * time.Minute: {"90m", "1h30m", "1.5h", "1,5 h", " 90\u00a0Minutes ", "1 hour and 30 min", "1 hr, 30 mins", "PT1,5H", "pt90m", "PT2H-30M", "01:30", "+1:30:00"},
		day:              {"1d", "1D", "24h", "P1D", "1 day", "1 day, 0:00:00"},
		-36 * time.Hour:  {"-1d12h", "-P1DT12H", "-1 day 12:00"},
		10 * day:         {"010d", "1w3d", "P1W3D"},
		150 * day:        {"P5M", "5 months"},
		365 * day:        {"P1Y", "1y"},
		1499:             {"PT0.0000014999S", "1.499µs"},
	} {
		for _, text := range texts {
			if got, err := Duration(text); got != want || err != nil {
				t.Errorf("Duration(%q) = %v, %v; want %v", text, got, err, want)
			}
		}
	}
	for want, texts := range map[error][]string{
		ErrDuration:      {"", "-", "90", "P", "PT", "P1DT", "5M", "1mo", "1Y6M", "1,000s", "1h30", "1h and", "--1d", "1e3s", "3 moons", strings.Repeat("1d", 101)},
		ErrDurationRange: {"293y", "P1000Y", "9999999h"},
	} {
		for _, text := range texts {
			if got, err := Duration(text); !errors.Is(err, want) {
				t.Errorf("Duration(%q) = %v, %v; want %v", text, got, err, want)
			}
		}
	}
}

func TestDurationWarning(t *testing.T) {
	for text, want := range map[string]string{
		"P5M":         "P5M means 150 days, because M without T is months: write PT5M for minutes, or 150d to confirm",
		"05:00":       "05:00 means 5h (hours:minutes), not a time of day or 5m: write 5h to confirm",
		"1y6m":        "the m in 1y6m means minutes: write months, or min to confirm",
		"2m 15d":      "the m in 2m 15d means minutes: write months, or min to confirm",
		"1 year, 6 m": "the m in 1 year, 6 m means minutes: write months, or min to confirm",
		"1.000d":      "1.000d means 24h" + thousandsAdvice,
		"1y6min":      "", "1y 6 months": "", "1d30m": "", "1 day 30m": "", "P1M2D": "", "1.234s": "", "1.25d": "",
		"PT5M": "", "P1Y5M": "", "05:00:00": "", "1 day 05:00": "", "5 months": "", "soon": "",
	} {
		if got := DurationWarning(text); got != want {
			t.Errorf("DurationWarning(%q) = %q, want %q", text, got, want)
		}
	}
}

func FuzzDuration(f *testing.F) {
	for _, text := range []string{"1d 3 hours", "-P1Y2M3W4DT5H6M7,8S", "2 days, 05:00:01.5", "1.5µs"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		d, err := Duration(text)
		if warning := DurationWarning(text); err != nil && warning != "" {
			t.Errorf("warning %q for an invalid duration", warning)
		}
		if again, err := Duration(FormatDuration(d)); again != d || err != nil {
			t.Errorf("%v reads back as %v, %v", d, again, err)
		}
	})
}

func TestSpellDuration(t *testing.T) {
	for d, want := range map[time.Duration]string{
		time.Minute:             "1 minute",
		90 * time.Minute:        "90 minutes",
		26 * time.Hour:          "26 hours",
		48 * time.Hour:          "2 days",
		1500 * time.Millisecond: "1.5 seconds",
	} {
		if got := SpellDuration(d); got != want {
			t.Errorf("SpellDuration(%v) = %q, want %q", d, got, want)
		}
	}
}
