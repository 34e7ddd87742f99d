package relay

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/gtank/ristretto255"

	"hearth/internal/connect/certs"
	"hearth/internal/connect/pairing"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/admin/refusal"
)

func TestUnfinishedPairingIsRefusal(t *testing.T) {
	withClock(t, func(c *clockTest) {
		post := func(from, path string, message any) {
			c.t.Helper()
			body, _ := json.Marshal(message)
			r := httptest.NewRequest(http.MethodPost, "https://"+certs.IdentityName+path, strings.NewReader(string(body)))
			r.RemoteAddr = from + ":1"
			w := httptest.NewRecorder()
			c.ServeHTTP(w, r)
			if w.Code != http.StatusOK {
				c.t.Fatalf("%s: %s", path, w.Body)
			}
		}
		digits := pairing.ShortRequest{SessionID: make([]byte, 16), Share: ristretto255.NewGeneratorElement().Bytes()}

		c.SetShared(true)
		p, err := c.sharing.StartPairing(c.t.Context(), admin.PairingRequest{})
		c.must(err)
		code, err := pairing.ParseCode(p.Code)
		c.must(err)

		post("192.0.2.7", pairing.ShortPath, digits)
		post("192.0.2.8", pairing.ShortPath, digits)
		c.sleep(59 * time.Second)
		post("192.0.2.8", pairing.ShortPath, digits) // corrects its digits in time
		post("192.0.2.8", pairing.Path, pairing.Request{Name: "laptop", Secret: code.Secret()})
		if list := c.observer.Refusals(); len(list) > 0 {
			c.t.Errorf("within a minute: got %+v", list)
		}

		c.sleep(time.Hour)
		list := c.observer.Refusals()
		if len(list) != 1 || list[0].Code != "pairing_unfinished" || list[0].Client != "192.0.2.7" || refusal.Explain(list[0]).Routine {
			c.t.Errorf("got %+v", list)
		}
	})
}

func TestQuotaIsProblem(t *testing.T) {
	withPhone(t, func(c *clockTest, p *phone) {
		setQuota := func(bytes uint64) {
			c.options.Quotas = map[string]uint64{"default": bytes, "unused": 1}
			c.reopen()
		}
		publish := func(bytes, status int) {
			c.t.Helper()
			event := fmt.Sprintf(`{"type":"a","text":%q}`, strings.Repeat("x", bytes))
			if w := c.request("", "/reflex/v1/streams/home/events", event); w.Code != status {
				c.t.Fatalf("got %d %s", w.Code, w.Body)
			}
		}
		want := func(code admin.ProblemCode) {
			c.t.Helper()
			list := c.problems()
			if list.Has(problem.QuotaLow) != (code == problem.QuotaLow) || list.Has(problem.QuotaFull) != (code == problem.QuotaFull) {
				c.t.Errorf("got %v, want %q", list, code)
			}
		}

		setQuota(100_000)
		publish(89_000, http.StatusOK)
		want("")
		p.want(c)

		publish(1000, http.StatusOK)
		want(problem.QuotaLow)
		p.want(c, "quota nearly used up\nThe space “default” uses 90 kB of its quota of 100 kB. Raise")

		publish(20_000, http.StatusInsufficientStorage)
		publish(10, http.StatusOK)
		want(problem.QuotaFull)
		p.want(c, "a write did not fit")

		c.reopen()
		want(problem.QuotaFull)
		setQuota(200_000)
		want("")

		// A write that is too large for a half-empty space counts for a day.
		publish(150_000, http.StatusInsufficientStorage)
		c.sleep(24 * time.Hour)
		want(problem.QuotaFull)
		c.sleep(2 * time.Hour)
		want("")

		setQuota(50_000)
		want(problem.QuotaFull)
	})
}
