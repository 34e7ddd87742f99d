package sharing

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gtank/ristretto255"

	"hearth/internal/connect/pairing"
	"hearth/relay/admin"
	"hearth/relay/guard"
)

func postShort(body string) *http.Request {
	r := post(body)
	r.URL.Path = pairing.ShortPath
	return r
}

func shortRequest(sessionIDBytes int, share *ristretto255.Element) *http.Request {
	body, _ := json.Marshal(pairing.ShortRequest{SessionID: make([]byte, sessionIDBytes), Share: share.Bytes()})
	return postShort(string(body))
}

// guess returns a valid request from a device that does not know the digits.
func guess() *http.Request { return shortRequest(16, ristretto255.NewGeneratorElement()) }

func (f *fixture) wantEnded(t *testing.T, state admin.PairingState, reason admin.ShortCodeEnd) {
	t.Helper()
	if p, _ := f.Pairing(t.Context(), f.id); p.State != state || p.ShortCode != "" || p.ShortCodeEnd != reason {
		t.Errorf("pairing %+v, want state %q and reason %q", p, state, reason)
	}
}

func TestShortCodeAnswersTenRequests(t *testing.T) {
	f := newFixture(t)
	var answered atomic.Int32
	var clients sync.WaitGroup
	for range 50 {
		clients.Go(func() {
			if _, got := f.serve(guess()); got == "ok" {
				answered.Add(1)
			}
		})
	}
	clients.Wait()
	if answered.Load() != 10 {
		t.Errorf("answered %d requests", answered.Load())
	}
	f.wantEnded(t, admin.PairingWaiting, admin.ShortCodeExhausted)

	f.want(t, attempt(0, f.secret), "ok")
	f.wantEnded(t, admin.PairingDone, "")
}

func TestRefusalsCostNoAttempt(t *testing.T) {
	f := newFixture(t)
	plain := guess()
	plain.TLS = nil
	f.want(t, plain, "https_required")
	get := guess()
	get.Method = http.MethodGet
	f.want(t, get, "method_not_allowed")
	f.want(t, postShort("["), "bad_request")
	f.want(t, shortRequest(15, ristretto255.NewGeneratorElement()), "bad_request")
	f.want(t, shortRequest(16, ristretto255.NewIdentityElement()), "bad_request")
	f.want(t, postShort(strings.Repeat(" ", 4097)), (&guard.TooLargeError{Limit: 4096}).Error())
	f.disabled = true
	f.want(t, guess(), "forbidden")
	f.disabled = false

	for range 10 {
		f.want(t, guess(), "ok")
	}
	f.want(t, guess(), "unauthorized")
}

func TestOnlyNewestOfferHasShortCode(t *testing.T) {
	f := newFixture(t)
	newer, err := f.StartPairing(t.Context(), admin.PairingRequest{})
	if short, _ := pairing.ParseShortCode(newer.ShortCode); !f.HasShortCode(short) {
		t.Fatalf("pairing %+v, %v", newer, err)
	}
	f.wantEnded(t, admin.PairingWaiting, admin.ShortCodeSuperseded)

	f.CancelPairing(t.Context(), newer.ID)
	f.want(t, guess(), "unauthorized")
	f.want(t, attempt(0, f.secret), "ok")
}

func TestShortCodeEndsWithOffer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(t)
		time.Sleep(pairing.CodeLifetime)
		f.want(t, guess(), "unauthorized")
		f.wantEnded(t, admin.PairingExpired, "")

		f = newFixture(t)
		f.want(t, attempt(0, f.secret), "ok")
		f.want(t, guess(), "unauthorized")
		f.wantEnded(t, admin.PairingDone, "")
	})
}
