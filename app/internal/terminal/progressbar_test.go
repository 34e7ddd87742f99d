package terminal

import (
	"strings"
	"testing"
)

func TestPercentClaimsNoBytes(t *testing.T) {
	var out strings.Builder
	bar := ProgressBar{out: &out}
	bar.ShowPercent(19e6, 57e6)
	if got := strings.TrimSpace(out.String()); got != "33 %" {
		t.Errorf("got %q", got)
	}
}
