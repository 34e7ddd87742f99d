package compat

import (
	"os"
	"strings"
	"testing"
)

// Commands reach a running relay of each release, but not through a copy of its data folder.
func TestCopyOfRunningRelease(t *testing.T) {
	t.Parallel()
	released, current := programs(t)
	released.serve(t)
	copied := current.on(t.TempDir())
	check(t, os.CopyFS(copied.data, os.DirFS(released.data)))

	for p, want := range map[*program]string{current.on(released.data): "running since", copied: "not running"} {
		if out := p.run(t, "status"); !strings.Contains(out, want) {
			t.Errorf("got %s, want %q", out, want)
		}
	}
}
