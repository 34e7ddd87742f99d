package version

import (
	"strings"
	"testing"
)

func TestClean(t *testing.T) {
	for _, valid := range []string{"dev", "v0.12.0-14-g9c6f88b7-dirty", "0.12~rc1+deb", strings.Repeat("1", 40)} {
		if got := Clean(valid); got != valid {
			t.Errorf("Clean(%q) = %q", valid, got)
		}
	}
	for _, invalid := range []string{"1.0\n", "1.0 is unsafe", "\x1b[2J", "1\u202e0", "-", strings.Repeat("1", 41)} {
		if got := Clean(invalid); got != "" {
			t.Errorf("Clean(%q) = %q, want nothing", invalid, got)
		}
	}
}
