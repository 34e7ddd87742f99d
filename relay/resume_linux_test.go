package relay_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/testutil/mounttest"
)

// A full disk refuses the report that a door has closed. The door gets time to repeat it.
func TestGraceAfterFullDisk(t *testing.T) {
	const (
		opened = `{"type":"door.opened","data":{"door":"front"}}`
		closed = `{"type":"door.closed","data":{"door":"front"}}`
	)
	dir := t.TempDir()
	mounttest.Tmpfs(t, dir, "16m")
	filler := filepath.Join(dir, "filler")

	synctest.Test(t, func(t *testing.T) {
		r := &recipeTest{t: t, dir: dir, repeats: true, deviceHost: "127.0.0.1:1"}
		r.start()
		defer r.stop()
		r.apply("A door stays open")
		r.hold(opened, 5)

		_ = os.WriteFile(filler, make([]byte, 16<<20), 0o600)        // it does not fit
		for status := 0; status != http.StatusInsufficientStorage; { // the WAL has some room left
			response, err := r.client.Post("http://127.0.0.1/reflex/v1/streams/house/events", "application/json", strings.NewReader(opened))
			r.must(err)
			r.must(response.Body.Close())
			status = response.StatusCode
			if status >= http.StatusBadRequest && status != http.StatusInsufficientStorage {
				t.Fatal(response.Status)
			}
		}
		time.Sleep(time.Hour)
		r.must(os.Remove(filler))
		time.Sleep(2 * time.Minute)

		r.hold(closed, 11)
		r.hold(opened, 10, "The front door has been open for ten minutes.")
	})
}
