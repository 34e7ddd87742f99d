package sharing

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/connect/certs"
	"hearth/internal/connect/pairing"
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
	"hearth/relay/guard"
)

// fixture is a service with one waiting code. Its requests use no network.
type fixture struct {
	*Service
	id, secret string
	disabled   bool
	storeErr   error
	keys       int
}

func newFixture(t *testing.T) *fixture {
	f := new(fixture)
	f.Service = New(Options{
		RelayID: strings.Repeat("ab", 32), Enabled: func() bool { return !f.disabled }, Changed: func() {},
		Certificates: &Certificates{ca: sampleCA},
		AddKey: func(context.Context, keyring.Device) (keyring.Paired, error) {
			f.keys++
			return keyring.Paired{}, f.storeErr
		},
	})
	p, err := f.StartPairing(t.Context(), admin.PairingRequest{})
	if err != nil {
		t.Fatal(err)
	}
	f.id, f.secret = p.ID, f.offers[p.ID].code.Secret()
	return f
}

func post(body string) *http.Request {
	return httptest.NewRequest(http.MethodPost, "https://"+certs.IdentityName+pairing.Path, strings.NewReader(body))
}

func attempt(client int, secret string) *http.Request {
	r := post(`{"name":"laptop","secret":"` + secret + `"}`)
	r.RemoteAddr = fmt.Sprintf("[2001:db8::%x]:1", client)
	return r
}

// serve returns the response and the outcome: "ok", "next" or the refusal.
func (f *fixture) serve(r *http.Request) (*httptest.ResponseRecorder, string) {
	w, outcome := httptest.NewRecorder(), "ok"
	next := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { outcome = "next" })
	f.Handler(next, func(_ http.ResponseWriter, _ *http.Request, err error) {
		outcome = err.Error()
		if refused, ok := errors.AsType[*guard.RefusedError](err); ok {
			outcome = string(refused.Code)
		}
	}).ServeHTTP(w, r)
	return w, outcome
}

func (f *fixture) want(t *testing.T, r *http.Request, want string) *httptest.ResponseRecorder {
	t.Helper()
	w, got := f.serve(r)
	if got != want {
		t.Fatalf("%s %s: %s, want %s", r.Method, r.URL, got, want)
	}
	return w
}

func TestCodeYieldsOneKey(t *testing.T) {
	f := newFixture(t)
	var clients sync.WaitGroup
	for i := range 20 {
		clients.Go(func() { f.serve(attempt(i, f.secret)) })
	}
	clients.Wait()
	if f.keys != 1 {
		t.Errorf("%d keys", f.keys)
	}
}

func TestCodeEnds(t *testing.T) {
	for name, end := range map[string]func(*fixture){
		"expired":  func(*fixture) { time.Sleep(10 * time.Minute) },
		"canceled": func(f *fixture) { f.CancelPairing(t.Context(), f.id) },
		"unshared": func(f *fixture) { f.disabled = true; f.CancelIfDisabled(); f.disabled = false },
	} {
		synctest.Test(t, func(t *testing.T) {
			f := newFixture(t)
			end(f)
			if _, got := f.serve(attempt(0, f.secret)); got != "unauthorized" {
				t.Errorf("%s: %s", name, got)
			}
		})
	}
}

func TestGuessesAreLimitedAndKeepTheCode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		for range maxFailures {
			f.want(t, attempt(0, ""), "unauthorized")
		}
		if w := f.want(t, attempt(0, f.secret), "rate_limited"); w.Header().Get("Retry-After") != "10" {
			t.Errorf("header %v", w.Header())
		}
		for i := 1; i < maxFailingAddrs; i++ {
			f.want(t, attempt(i, f.secret[:7]), "unauthorized")
		}
		f.want(t, attempt(maxFailingAddrs, f.secret), "rate_limited")
		time.Sleep(10*time.Minute - time.Second)
		f.want(t, attempt(0, f.secret), "ok")
	})
}

func TestRefusalsKeepTheCode(t *testing.T) {
	f := newFixture(t)
	plain, unpinned, get := attempt(0, f.secret), attempt(0, f.secret), attempt(0, f.secret)
	plain.TLS, unpinned.TLS, get.Method = nil, &tls.ConnectionState{ServerName: "example.com"}, http.MethodGet
	f.want(t, plain, "https_required")
	f.want(t, unpinned, "https_required")
	f.want(t, get, "method_not_allowed")
	f.want(t, post("["), "bad_request")
	f.want(t, post(`{"name":"a\u001b","secret":"`+f.secret+`"}`), "bad_request")
	f.want(t, post(strings.Repeat(" ", 4097)), (&guard.TooLargeError{Limit: 4096}).Error())
	f.disabled = true
	f.want(t, attempt(0, f.secret), "forbidden")
	f.disabled, f.storeErr = false, errors.New("disk full")
	f.want(t, attempt(0, f.secret), "disk full")
	f.storeErr = nil
	f.want(t, attempt(0, f.secret), "ok")
}

func TestStartPairingLimits(t *testing.T) {
	f := newFixture(t)
	for _, r := range []admin.PairingRequest{{Space: "a b"}, {Access: "owner"}} {
		if _, err := f.StartPairing(t.Context(), r); err == nil {
			t.Errorf("accepted %+v", r)
		}
	}
	for n := 2; n <= maxWaiting+1; n++ {
		if _, err := f.StartPairing(t.Context(), admin.PairingRequest{}); (err == nil) != (n <= maxWaiting) {
			t.Errorf("code %d: %v", n, err)
		}
	}
}

func TestWelcomePage(t *testing.T) {
	f := newFixture(t)
	r := httptest.NewRequest(http.MethodGet, "/", http.NoBody)
	f.want(t, r, "next")
	r.Header.Set("Accept", "text/html,*/*")
	f.want(t, r, "ok")
	if p, _ := f.Pairing(t.Context(), f.id); p.Browser != "192.0.2.1" {
		t.Errorf("browser %q", p.Browser)
	}
	f.disabled = true
	f.want(t, r, "next")
}

func FuzzPair(f *testing.F) {
	for _, body := range []string{`{"secret":"00000000","name":"a"}`, `{"secret":null,"name":"a"}`, `null`, `{"name":"\ud800"}{}`} {
		f.Add(body)
	}
	f.Fuzz(func(t *testing.T, body string) {
		s := newFixture(t)
		if _, got := s.serve(post(body)); got == "ok" || s.keys != 0 {
			t.Fatal("paired without the secret")
		}
		s.want(t, attempt(0, s.secret), "ok")
	})
}
