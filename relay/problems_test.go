package relay

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"hearth/internal/base/testhook"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/store"
)

func init() { testhook.RareChecks = true }

func TestRefusalsAreProblemsUntilCured(t *testing.T) {
	withClock(t, func(c *clockTest) {
		want := func(code admin.ProblemCode, want bool) {
			c.t.Helper()
			if list := c.problems(); list.Has(code) != want {
				c.t.Errorf("got %v, want %s: %t", list, code, want)
			}
		}
		refuse := func(err error) {
			c.sleep(time.Second)
			c.streams.Record(httptest.NewRequest(http.MethodGet, "/v1/limits", http.NoBody), err)
			c.sleep(time.Second)
		}

		refuse(http.ErrAbortHandler)
		want(problem.DatabaseFailing, true)
		_, err := c.service.Verify(c.t.Context(), admin.StreamRef{}, nil)
		c.must(err)
		want(problem.DatabaseFailing, true) // reading proves nothing about writing
		c.sleep(time.Hour)
		want(problem.DatabaseFailing, false)

		refuse(&store.FullError{Err: http.ErrAbortHandler})
		want(problem.DiskFull, true)
		c.reopen() // the refusal is saved, but was reported before
		want(problem.DiskFull, false)
	})
}

func TestOverviewReportsDatabaseWithoutAnswer(t *testing.T) {
	withClock(t, func(c *clockTest) {
		ctx, cancel := context.WithTimeout(c.t.Context(), 0)
		defer cancel()

		o, err := c.service.Overview(ctx)
		c.must(err)
		if list := (problem.Facts{Overview: o}).Problems(); !list.Has(problem.DatabaseFailing) {
			c.t.Errorf("got %v, want a failing database", list)
		}

		owner := c.Owner()
		if problem.Read(c.t.Context(), owner, o, admin.ProtectionQuery{}).ReadErr == nil {
			c.t.Error("hearth status would exit with 0")
		}
	})
}

func TestReportedProblems(t *testing.T) {
	withClock(t, func(c *clockTest) {
		report := func(sender access.Client) error {
			ctx := access.NewContext(c.t.Context(), sender)
			req := httptest.NewRequestWithContext(ctx, http.MethodPost, "/problems?source=0123456789abcdef&code=phone_refused&code=corrupt&code=text", http.NoBody)
			return c.serveProblems(httptest.NewRecorder(), req)
		}
		for _, sender := range []access.Client{{Owner: true}, {Loopback: true, Proxied: true}, {Loopback: true, Foreign: true}} {
			err := report(sender)
			if err == nil || c.problems().Has(problem.PhoneRefused) {
				c.t.Errorf("%+v can report a problem", sender)
			}
		}

		c.must(report(access.Client{Loopback: true}))
		c.sleep(2*admin.ProblemsInterval + time.Second)
		if list := c.problems(); !list.Has(problem.PhoneRefused) || list.Has(problem.Corrupt, "text") {
			c.t.Errorf("got %v, want only the phone's problem", list)
		}

		c.sleep(admin.ProblemsInterval)
		if list := c.problems(); list.Has(problem.PhoneRefused) {
			c.t.Errorf("got %v after the reports have ended", list)
		}
	})
}
