package ui

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestRepairFromOverview(t *testing.T) {
	dir := t.TempDir()
	s := openWindow(t, screentest.NewIn(t, dir), Options{})
	s.Write("photos", "entry")
	owner := s.window.env.Owner
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	stream, err := owner.Stream(t.Context(), admin.StreamRef{Space: format.DefaultSpace, Name: "photos"})
	check(err)
	put := func(data string) {
		url := fmt.Sprintf("http://127.0.0.1/blobs/v1/streams/photos/%s/%x", stream.Identity, sha256.Sum256([]byte(data)))
		request := httptest.NewRequest(http.MethodPut, url, strings.NewReader(data))
		request.RemoteAddr = "127.0.0.1:1"
		response := httptest.NewRecorder()
		s.Relay.ServeHTTP(response, request)
		if response.Code != http.StatusOK {
			t.Fatalf("put: status %d: %q", response.Code, response.Body)
		}
	}
	put("saved")
	_, err = owner.BackUp(t.Context(), "", nil)
	check(err)
	put("newer")

	files, err := filepath.Glob(filepath.Join(dir, "blobs", "*", "*", "*"))
	check(err)
	for _, file := range files {
		check(os.Remove(file))
	}
	_, err = owner.Verify(t.Context(), admin.StreamRef{}, nil)
	check(err)

	s.window.showTitle(overviewTitle)
	s.Reload()
	uitest.WantText(t, s.window.content, "Stored files of photos are missing")
	uitest.FindButton(t, s.window.content, "Repair…").OnTapped()
	s.Drain()
	uitest.WantText(t, s.Dialog(), "Repaired 1 blob", "“photos” still has 1 blob without a sound copy", "Delete earlier versions", "--give-up")
}
