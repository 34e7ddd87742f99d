package rulescmd

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/attach"
	"hearth/relay"
)

// List items for writeList.
const (
	ruleItem     = "- {name: r#, when: {filter: {kind: on, types: [t#]}}, then: {action: notify, params: {text: x}}}\n"
	scheduleItem = "- {name: s#, every: P1D}\n"
)

// startRelay runs a relay until stop is called, and returns an apply command for it.
func startRelay(tb testing.TB) (c applyFlags, stop func()) {
	tb.Helper()
	return startObservedRelay(tb, func(*http.Request) {})
}

// startObservedRelay is like startRelay, and calls observe for each request.
func startObservedRelay(tb testing.TB, observe func(*http.Request)) (c applyFlags, stop func()) {
	tb.Helper()
	c.Data, c.Space, c.Stream = tb.TempDir(), new("default"), "house"
	r, err := relay.Open(tb.Context(), c.Data, relay.Options{})
	if err != nil {
		tb.Fatal(err)
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		observe(request)
		r.ServeHTTP(w, request)
	}))
	if err := (attach.RunFile{URL: server.URL, Token: r.OwnerToken()}).Write(c.Data); err != nil {
		tb.Fatal(err)
	}
	return c, func() {
		server.Close()
		if err := r.Shutdown(context.Background()); err != nil {
			tb.Error(err)
		}
	}
}

// writeList writes a file with n copies of item, replacing # with the index.
func writeList(tb testing.TB, item string, n int) []string {
	tb.Helper()
	var text []byte
	for i := range n {
		text = append(text, strings.ReplaceAll(item, "#", fmt.Sprint(i))...)
	}
	file := filepath.Join(tb.TempDir(), "list.yaml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		tb.Fatal(err)
	}
	return []string{file}
}

func TestApplyIsAllOrNothing(t *testing.T) {
	c, stop := startRelay(t)
	defer stop()
	for _, step := range []struct {
		item   string
		n      int
		dryRun bool
		want   string
	}{
		{scheduleItem, 1001, false, "list.yaml:1001: too many schedules"},
		{"- a\n", 10_001, true, "list.yaml:10001: too many rules"},
		{"- a\n", 100, false, "too many errors"},
		{ruleItem + "- {name: s, every: P1D, streams: [_relay]}", 1, false, "list.yaml:2: streams: _relay is reserved"},
		{ruleItem, 1, false, "installed rule r0"},
		{scheduleItem, 1000, false, "installed schedule s0"},
		{scheduleItem, 1, false, "unchanged schedule s0"},
		{"- {name: extra, every: P1D}", 1, true, "list.yaml:1: too many schedules"},
	} {
		c.Files, c.DryRun = writeList(t, step.item, step.n), step.dryRun
		var out strings.Builder
		err := c.Run(t.Context(), &out)
		if got := strings.Join(strings.Fields(fmt.Sprint(err, out.String())), " "); !strings.Contains(got, step.want) {
			t.Errorf("got %.200q, want %q", got, step.want)
		}
	}
}

func TestApplyNamesUntestedRules(t *testing.T) {
	c, stop := startRelay(t)
	defer stop()
	all, err := c.loadDefinitions(writeList(t, ruleItem, 2), c.Stream)
	if err != nil {
		t.Fatal(err)
	}

	var out strings.Builder
	err = c.withClient(t.Context(), func(relay *client) error {
		ctx, interrupt := context.WithCancel(t.Context())
		plan, err := relay.plan(ctx, all)
		interrupt()
		relay.testRules(ctx, io.Discard, &out, plan)
		return err
	})
	if err != nil || !strings.HasPrefix(out.String(), `could not try "r0", "r1" on past events`) {
		t.Errorf("got %q, %v", out.String(), err)
	}
}

// BenchmarkApply applies 100 and 1,000 definitions to empty relays. Their ratio shows
// whether the time grows linearly.
func BenchmarkApply(b *testing.B) {
	for name, item := range map[string]string{"rules": ruleItem, "schedules": scheduleItem} {
		b.Run(name, func(b *testing.B) {
			milliseconds := func(n int) float64 {
				c, stop := startRelay(b)
				defer stop()
				c.Files = writeList(b, item, n)
				start := time.Now()
				if err := c.Run(b.Context(), io.Discard); err != nil {
					b.Fatal(err)
				}
				return time.Since(start).Seconds() * 1000
			}
			var small, large float64
			for b.Loop() {
				small += milliseconds(100)
				large += milliseconds(1000)
			}
			b.ReportMetric(small/float64(b.N), "ms/100")
			b.ReportMetric(large/float64(b.N), "ms/1000")
			b.ReportMetric(large/small, "ratio")
		})
	}
}
