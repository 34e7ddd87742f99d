package server

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"hearth/app/internal/config"
	"hearth/internal/testutil/porttest"
	"hearth/relay/admin"
)

// Ask recognizes a relay. For an invalid address, a closed port or another server it
// suggests a fix.
func TestProbeAddress(t *testing.T) {
	srv := startServer(t, config.File{})
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/health" || r.Host == "" {
			http.NotFound(w, r)
			return
		}
		fmt.Fprintln(w, "okay, more or less")
	}))
	defer other.Close()
	redirect := httptest.NewServer(http.RedirectHandler(srv.State().URL+"/health", http.StatusFound))
	defer redirect.Close()
	degraded := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "not ok: rules are stalled", http.StatusServiceUnavailable)
	}))
	defer degraded.Close()
	for address, want := range map[string]struct {
		outcome admin.Outcome
		message string
	}{
		srv.State().URL:                                  {admin.OutcomeGood, "A relay responded."},
		" " + srv.State().URL + "/ ":                     {admin.OutcomeGood, "A relay responded."},
		strings.TrimPrefix(srv.State().URL, "http://"):   {admin.OutcomeGood, "A relay responded."},
		fmt.Sprintf("127.0.0.1:%d", porttest.Reserve(t)): {admin.OutcomeBad, "No response: "},
		degraded.URL:                           {admin.OutcomeGood, "A relay responded."},
		other.URL:                              {admin.OutcomeBad, "not a relay"},
		redirect.URL:                           {admin.OutcomeBad, "302 Found"},
		"nobody..invalid":                      {admin.OutcomeBad, "Unknown host nobody..invalid"}, // fails without a DNS query
		"":                                     {admin.OutcomeBad, "Invalid relay address"},
		"two words":                            {admin.OutcomeBad, "Invalid relay address"},
		"ftp://127.0.0.1":                      {admin.OutcomeBad, "Invalid relay address"},
		"http://me:too@127.0.0.1":              {admin.OutcomeBad, "Invalid relay address"},
		"127.0.0.1:port":                       {admin.OutcomeBad, "Invalid relay address"},
		strings.Repeat("a", maxAddressBytes+1): {admin.OutcomeBad, "Invalid relay address"},
	} {
		check, err := srv.Ask(t.Context(), address)
		if err != nil || check.Outcome != want.outcome || !strings.Contains(check.Detail, want.message) {
			t.Errorf("%.60q: %+v, %v", address, check, err)
		}
		if (check.Advice == "") != (check.Outcome == admin.OutcomeGood) {
			t.Errorf("%.60q: Advice = %q, want advice exactly on failure", address, check.Advice)
		}
	}
}

func TestParseAddress(t *testing.T) {
	for address, want := range map[string]string{
		"nas.local":           "http://nas.local:2451",
		"nas.local:80":        "http://nas.local:80",
		"http://nas.local/":   "http://nas.local:2451",
		"192.168.1.5":         "http://192.168.1.5:2451",
		"2001:db8::5":         "http://[2001:db8::5]:2451",
		"[2001:db8::5]":       "http://[2001:db8::5]:2451",
		"[2001:db8::5]:24510": "http://[2001:db8::5]:24510",
		"fe80::1%eth0":        "http://[fe80::1%25eth0]:2451",
	} {
		if got, err := parseAddress(address); got != want || err != nil {
			t.Errorf("parseAddress(%s) = %s, %v", address, got, err)
		}
	}
}
