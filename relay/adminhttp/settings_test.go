package adminhttp_test

import (
	"context"
	"errors"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/relay/adminhttp"
)

// fakeApp implements admin.Network and admin.Settings.
type fakeApp struct {
	admin.Owner
	neighbourhood admin.Neighbourhood
	checks        []admin.Check
	values        admin.Values
	changed       admin.Change
	log           []admin.LogLine
	err           error
	testing       chan struct{} // if set, SelfTest sends on it and blocks
}

func (s *fakeApp) Neighbourhood(context.Context) (admin.Neighbourhood, error) {
	return s.neighbourhood, s.err
}

func (s *fakeApp) SelfTest(ctx context.Context) ([]admin.Check, error) {
	if s.testing != nil {
		s.testing <- struct{}{}
		<-ctx.Done()
	}
	return s.checks, s.err
}

func (s *fakeApp) Ask(_ context.Context, address string) (admin.Check, error) {
	return admin.Check{Title: address, Outcome: admin.OutcomeUnknown}, s.err
}

func (s *fakeApp) Settings(context.Context) (admin.Values, error) { return s.values, s.err }

func (s *fakeApp) Change(_ context.Context, c admin.Change) (string, error) {
	s.changed = c
	return "Saved.", s.err
}

func (s *fakeApp) Log(context.Context) ([]admin.LogLine, error) { return s.log, s.err }

// Every field of the network status, settings, log and a change survives the round trip.
func TestNetworkAndSettingsRoundTrip(t *testing.T) {
	r, url := start(t)
	app := &fakeApp{
		neighbourhood: filled[admin.Neighbourhood](), checks: filled[[]admin.Check](),
		values: filled[admin.Values](), log: filled[[]admin.LogLine](),
	}
	r.SetOwner(app)
	c, ctx := client(t, r, url), t.Context()
	for _, empty := range []bool{false, true} {
		if empty {
			*app = fakeApp{}
		}
		neighbourhood, err := c.Neighbourhood(ctx)
		wantSame(t, app.neighbourhood, neighbourhood, err)
		checks, err := c.SelfTest(ctx)
		wantSame(t, app.checks, checks, err)
		check, err := c.Ask(ctx, "nas.local:2451")
		wantSame(t, admin.Check{Title: "nas.local:2451", Outcome: admin.OutcomeUnknown}, check, err)
		values, err := c.Settings(ctx)
		wantSame(t, app.values, values, err)
		lines, err := c.Log(ctx)
		wantSame(t, app.log, lines, err)

		var change admin.Change
		if !empty {
			change = filled[admin.Change]()
		}
		message, err := c.Change(ctx, change)
		wantSame(t, "Saved.", message, err)
		wantSame(t, change, app.changed, nil)
	}
}

func wantSame(t *testing.T, want, got any, err error) {
	t.Helper()
	if err != nil {
		t.Error(err)
	}
	empty := cmp.FilterValues(func(a, b []string) bool { return len(a) == 0 && len(b) == 0 }, cmp.Ignore())
	lists := cmp.FilterPath(func(p cmp.Path) bool { return p.Last().Type().Kind() == reflect.Slice }, cmp.FilterValues(func(a, b any) bool {
		return reflect.ValueOf(a).Len() == 0 && reflect.ValueOf(b).Len() == 0
	}, cmp.Ignore()))
	if diff := cmp.Diff(want, got, empty, lists); diff != "" {
		t.Errorf("round trip (-want +got):\n%s", diff)
	}
}

// A refused change keeps its message. A malformed one never reaches the owner.
func TestChangeRefused(t *testing.T) {
	r, url := start(t)
	app := &fakeApp{err: errors.New("port must be between 1 and 65535")}
	r.SetOwner(app)
	_, err := client(t, r, url).Change(t.Context(), admin.Change{Port: new(70000)})
	if refusal, ok := errors.AsType[*adminhttp.Refusal](err); !ok || refusal.Status != http.StatusConflict || err.Error() != app.err.Error() {
		t.Errorf("got %v, want 409 with the owner's message", err)
	}
	*app = fakeApp{}
	for name, body := range map[string]string{
		"empty": "", "not an object": "[]", "unknown key": `{"naem": "x"}`, "wrong type": `{"port": "1"}`, "two": "{} {}",
		"truncated": `{"port": 1`, "too large": `{"name": "` + strings.Repeat("x", 70000) + `"}`,
	} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url+"/admin/change", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		adminhttp.SetRevision(request)
		request.Header.Set("Authorization", "Bearer "+r.OwnerToken())
		request.Header.Set("Content-Type", "application/json")
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if response.StatusCode/100 != 4 {
			t.Errorf("%s: got %s, want 4xx", name, response.Status)
		}
	}
	if app.changed != (admin.Change{}) {
		t.Errorf("got change %+v, want none", app.changed)
	}
}

// A cross-site request is refused even with the owner token.
func TestCrossSiteChange(t *testing.T) {
	r, url := start(t)
	app := new(fakeApp)
	r.SetOwner(app)
	for name, value := range map[string]string{"Origin": "https://elsewhere.example", "Sec-Fetch-Site": "cross-site"} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url+"/admin/change", strings.NewReader(`{"open": true}`))
		if err != nil {
			t.Fatal(err)
		}
		adminhttp.SetRevision(request)
		request.Header.Set("Authorization", "Bearer "+r.OwnerToken())
		request.Header.Set("Content-Type", "application/json")
		request.Header.Set(name, value)
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if response.StatusCode != http.StatusForbidden || app.changed.Open != nil {
			t.Errorf("%s: got %s and change %+v, want 403 and none", name, response.Status, app.changed)
		}
	}
}

// An oversized log is cut to its newest lines.
func TestLargeLog(t *testing.T) {
	r, url := start(t)
	app := new(fakeApp)
	for n := range 1000 {
		app.log = append(app.log, admin.LogLine{Number: uint64(n + 1), Text: strings.Repeat("\x01", 8<<10)})
	}
	r.SetOwner(app)
	lines, err := client(t, r, url).Log(t.Context())
	if err != nil || len(lines) < 100 || len(lines) == 1000 || lines[len(lines)-1].Number != 1000 {
		t.Errorf("got %d lines, %v, want a tail of 100 to 999 lines", len(lines), err)
	}
}

// At most two self-tests run concurrently.
func TestSelfTestBusy(t *testing.T) {
	r, url := start(t)
	app := &fakeApp{testing: make(chan struct{})}
	r.SetOwner(app)
	c := client(t, r, url)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 2)
	for range 2 {
		go func() { _, err := c.SelfTest(ctx); ended <- err }()
		<-app.testing
	}
	_, err := c.SelfTest(t.Context())
	if refusal, ok := errors.AsType[*adminhttp.Refusal](err); !ok || refusal.Code != "busy" {
		t.Errorf("third self-test: got %v, want busy", err)
	}
	cancel()
	for range 2 {
		if err := <-ended; !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	}
}
