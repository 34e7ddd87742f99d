package rulescmd

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
)

// applyRules installs n rules, and returns their names.
func applyRules(tb testing.TB, c applyFlags, n int) ruleNames {
	tb.Helper()
	c.Files = writeList(tb, ruleItem, n)
	if err := c.Run(tb.Context(), io.Discard); err != nil {
		tb.Fatal(err)
	}

	names := ruleNames{clientFlags: c.clientFlags}
	for i := range n {
		names.Names = append(names.Names, fmt.Sprint("r", i))
	}
	return names
}

func TestStoppingRulesReadsStatusesOnce(t *testing.T) {
	var reads atomic.Int32
	c, stop := startObservedRelay(t, func(r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/streams/house/rules") {
			reads.Add(1)
		}
	})
	defer stop()
	names := applyRules(t, c, 5)

	for _, command := range []interface {
		Run(context.Context, io.Writer) error
	}{rulesDisableCommand{names}, rulesArchiveCommand{ruleNames: names}} {
		reads.Store(0)
		if err := command.Run(t.Context(), io.Discard); err != nil {
			t.Fatal(err)
		}
		if n := reads.Load(); n != 1 {
			t.Errorf("%T read the statuses %d times, want 1", command, n)
		}
	}
}

func TestDisableReportsRulesBeforeFailure(t *testing.T) {
	c, stop := startRelay(t)
	defer stop()
	names := applyRules(t, c, 2)
	names.Names = []string{"r0", "missing", "r1"}

	var out strings.Builder
	err := rulesDisableCommand{names}.Run(t.Context(), &out)
	if err == nil || out.String() != "r0 is off\n" {
		t.Errorf("got %q, %v", out.String(), err)
	}
}

// BenchmarkDisable disables all rules of a relay with one command.
func BenchmarkDisable(b *testing.B) {
	for _, count := range []int{20, 200, 2000} {
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				c, stop := startRelay(b)
				names := applyRules(b, c, count)
				b.StartTimer()

				err := rulesDisableCommand{names}.Run(b.Context(), io.Discard)
				if err != nil {
					b.Fatal(err)
				}

				b.StopTimer()
				stop()
				b.StartTimer()
			}
		})
	}
}
