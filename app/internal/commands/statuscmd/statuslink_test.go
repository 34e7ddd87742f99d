package statuscmd

import (
	"strings"
	"testing"
	"time"

	"hearth/app/internal/attach"
	"hearth/relay/admin/computer"
)

func TestLinkHealthNeedsRecentReport(t *testing.T) {
	for age, want := range map[time.Duration]string{0: " ok\n", time.Hour: " unknown since "} {
		var linked attach.LinkedError
		linked.State.Status = computer.LinkConnected
		linked.State.Report.Time = time.Now().Add(-age)

		var out strings.Builder
		_, err := Status{}.printLink(t.Context(), &out, t.TempDir(), &linked, nil)
		if err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("a report of age %v: got %q, %v; want %q", age, &out, err, want)
		}
	}
}
