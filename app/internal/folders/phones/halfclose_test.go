package phones

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/testutil/halfclosetest"
)

// An app that shuts its sending side after a write gets the result, and the folder has the change.
func TestHalfClosedWrites(t *testing.T) {
	h := newHome(t)
	client := http.Client{Transport: halfclosetest.Transport{}}

	for _, tt := range []struct {
		method, path, body, destination string
		made, gone                      string
	}{
		{method: "MKCOL", path: "/photos/trip", made: "trip"},
		{method: "PUT", path: "/photos/trip/a.txt", body: "text", made: "trip/a.txt"},
		{method: "COPY", path: "/photos/trip/a.txt", destination: "/photos/b.txt", made: "b.txt"},
		{method: "MOVE", path: "/photos/b.txt", destination: "/photos/c.txt", made: "c.txt", gone: "b.txt"},
		{method: "DELETE", path: "/photos/c.txt", gone: "c.txt"},
		{method: "PATCH", path: "/.hearth/upload/photos/d.txt?id=1&offset=0&size=4", body: "page", made: "d.txt"},
	} {
		r := h.phone.request(tt.method, tt.path, strings.NewReader(tt.body))
		r.Header.Set("Destination", tt.destination)
		response, err := client.Do(r)
		check(t, err)
		response.Body.Close()
		if response.StatusCode/100 != 2 {
			t.Errorf("%s: got status %d", tt.method, response.StatusCode)
		}

		if _, err := os.Stat(filepath.Join(h.dir, tt.made)); err != nil {
			t.Errorf("%s: %v", tt.method, err)
		}
		if _, err := os.Stat(filepath.Join(h.dir, tt.gone)); tt.gone != "" && err == nil {
			t.Errorf("%s: %s still exists", tt.method, tt.gone)
		}
	}
}
