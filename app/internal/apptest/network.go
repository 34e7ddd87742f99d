package apptest

import (
	"context"
	"errors"
	"io"
	"net/http"
	"syscall"
	"testing"
)

// WantReachable checks that a relay responds at url or, if want is false, that the
// connection is refused.
func WantReachable(t *testing.T, url string, want bool) {
	t.Helper()
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	ctx, cancel := context.WithTimeout(t.Context(), Timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/v1/limits", http.NoBody)
	if err != nil {
		t.Fatal(err)
	}
	response, err := client.Do(request)
	if err != nil {
		if want || !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("%s: %v", url, err)
		}
		return
	}
	defer response.Body.Close()
	if _, err := io.Copy(io.Discard, response.Body); err != nil {
		t.Error(err)
	}
	if !want || response.StatusCode != http.StatusOK {
		t.Errorf("%s: unexpected response %s", url, response.Status)
	}
}
