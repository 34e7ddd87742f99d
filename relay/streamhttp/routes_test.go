package streamhttp

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestRoutingDoesNotAllocate(t *testing.T) {
	r := httptest.NewRequest(http.MethodPost, "/v1/streams/notes/entries", http.NoBody)
	if n := testing.AllocsPerRun(10, func() { router.Match(r) }); n != 0 {
		t.Errorf("got %v allocations, want 0", n)
	}
}
