package input

import (
	"strings"
	"testing"
)

func TestSize(t *testing.T) {
	for text, want := range map[string]uint64{"1M": 1e6, "1.5 GiB": 3 << 29, "10mb": 1e7, "1.000": 1, "010kB": 1e4} {
		if got, err := Size(text); got != want || err != nil {
			t.Errorf("Size(%q) = %d, %v; want %d", text, got, err, want)
		}
	}
	for _, text := range []string{"", "1,5GB", "1,000", "1 000 MB", "1.000.000", "8Mbit", "8Mbps", "1Go", "-1MB", "50%", "1GB500MB"} {
		if got, err := Size(text); err == nil {
			t.Errorf("Size(%q) = %d, want an error", text, got)
		}
	}
}

func TestSizeWarning(t *testing.T) {
	for want, texts := range map[string][]string{
		"does not group thousands": {"1.000", "1.500MB", "2.048 kB/s"},
		"add a unit":               {"500", "0.5", "2/s"},
		"not bits":                 {"500Kb", "1Gb", "8 mb/s", "8 Mb /s", "8Mib"},
		"":                         {"0", "0 kB", "500kb", "2 MB/s", "0.125GB", "1.5GB", "1048576", "1,5GB"},
	} {
		for _, text := range texts {
			if got := SizeWarning(text); !strings.Contains(got, want) || want == "" && got != "" {
				t.Errorf("SizeWarning(%q) = %q, want %q", text, got, want)
			}
		}
	}
}
