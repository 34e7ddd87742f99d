package actions

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

// Truncated JSON fails only the expressions that read it, also in a later attempt.
func TestTruncatedJSON(t *testing.T) {
	bodies := map[string]string{
		"/list":   "[" + strings.Repeat("1,", maxCapture) + "1]",
		"/object": ` {"a":"` + strings.Repeat("ü", maxCapture) + `"}`,
		"/over":   `["` + strings.Repeat("x", maxCapture-3) + `"]`,
		"/fits":   `["` + strings.Repeat("x", maxCapture-4) + `"]`,
		"/log":    strings.Repeat("[1] started\n", maxCapture),
	}
	p, url := newReceiver(t, func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, bodies[r.URL.Path]) })

	for _, c := range []struct {
		path, expression string
		fails            bool
	}{
		{"/list", "size(steps.ask.body)", true},
		{"/list", "steps.ask.body[0]", true},
		{"/list", "steps.ask.body.map(x, x)", true},
		{"/list", "steps.ask.body == null", true},
		{"/list", "steps.ask", true},
		{"/list", "steps", true},
		{"/list", "steps.ask.status", false},
		{"/object", "steps.ask.body.a", true},
		{"/object", "has(steps.ask.body.a)", true},
		{"/over", "size(steps.ask.body)", true},
		{"/fits", "size(steps.ask.body[0])", false},
		{"/log", "size(steps.ask.body)", false},
	} {
		run := p.newRun(`{"type":"a"}`)
		params := `{"steps":[{"name":"ask","action":"webhook","params":{"url":"` + url + c.path + `"}},
			{"name":"tell","action":"publish","params":{"event":{"type":"b","n":"{{` + c.expression + `}}"}}}]}`
		for range 2 {
			_, err := p.try(&run, "steps", params)
			if (err != nil) != c.fails || c.fails && !strings.Contains(err.Error(), "30 KiB") {
				t.Errorf("%s of %s: got %v, want a failure that names the limit: %t", c.expression, c.path, err, c.fails)
			}
		}
	}
}
