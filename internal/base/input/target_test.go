package input

import (
	"errors"
	"strings"
	"testing"
	"time"
)

var testCursor = "12." + strings.Repeat("a", 32) + "." + strings.Repeat("0", 64)

func TestParseTarget(t *testing.T) {
	for want, texts := range map[Target][]string{
		{}:                                  {"0"},
		{Position: 1234}:                    {"1234", " #1234\n", "1,234", "1.234", "1 234", "1\u202f234", "1'234"},
		{Position: 12, Cursor: testCursor}:  {testCursor, `"` + testCursor + `"`},
		{Time: testNow.Add(-2 * time.Hour)}: {"2h", "7:30"},
	} {
		for _, text := range texts {
			if got, err := ParseTarget(text, testNow); err != nil || got != want {
				t.Errorf("ParseTarget(%q) = %v, %v; want %v", text, got, err, want)
			}
		}
	}

	for want, texts := range map[error][]string{
		errTarget:          {"", "-1", "15.00", "1,23", "0.500", "garage", testCursor[:50]},
		errPositionRange:   {"9223372036854775808"},
		errMonthsOrMinutes: {"1M"},
	} {
		for _, text := range texts {
			if got, err := ParseTarget(text, testNow); !errors.Is(err, want) {
				t.Errorf("ParseTarget(%q) = %v, %v; want %v", text, got, err, want)
			}
		}
	}
}

func FuzzParseTarget(f *testing.F) {
	for _, seed := range []string{"1,234", testCursor, "yesterday 15:00"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		target, err := ParseTarget(text, testNow)
		if err != nil {
			return
		}

		if target.Position > 0 && !target.Time.IsZero() || !strings.Contains(text, target.Cursor) {
			t.Errorf("ParseTarget(%q) = %v", text, target)
		}
	})
}
