package relay_test

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"hearth/internal/base/testhook"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/relaytest"
)

// enableVerification undoes the setting of relaytest for a test that is not parallel.
func enableVerification(t *testing.T) {
	old := testhook.NoVerify
	testhook.NoVerify = ""
	t.Cleanup(func() { testhook.NoVerify = old })
}

// A relay verifies its streams ten seconds after it starts, and then daily.
func TestBackgroundVerification(t *testing.T) {
	enableVerification(t)
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		r, err := relay.Open(t.Context(), t.TempDir(), relay.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer func() {
			if err := r.Shutdown(context.Background()); err != nil {
				t.Error(err)
			}
		}()

		var last time.Time
		for _, due := range []time.Duration{10 * time.Second, 24*time.Hour + 10*time.Second} {
			time.Sleep(time.Until(start.Add(due - time.Second/2)))
			if got := lastVerified(t, r); !got.Equal(last) {
				t.Errorf("verified at %v, before %v had passed", got, due)
			}

			time.Sleep(time.Second)
			last = lastVerified(t, r)
			if got := last.Sub(start).Round(time.Second); got != due {
				t.Errorf("verified after %v, want %v", got, due)
			}
		}
	})
}

func lastVerified(t *testing.T, r *relay.Relay) time.Time {
	t.Helper()
	o, err := r.Owner().Overview(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return o.Checked
}

// overviewCounter counts the searches for problems.
type overviewCounter struct {
	admin.Owner
	calls atomic.Int64
}

func (o *overviewCounter) Overview(ctx context.Context) (admin.Overview, error) {
	o.calls.Add(1)
	return o.Owner.Overview(ctx)
}

// The search for problems visits other streams, so verifying one intact stream must not start it.
func TestVerifyOneStreamSparesTheOthers(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	srv.Append(t, "notes", 1, []byte("one"))
	if err := srv.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}

	synctest.Test(t, func(t *testing.T) {
		r, err := relay.Open(t.Context(), dir, relay.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer func() {
			if err := r.Shutdown(context.Background()); err != nil {
				t.Error(err)
			}
		}()
		owner := &overviewCounter{Owner: r.Owner()}
		r.SetOwner(owner)

		for only, want := range map[admin.StreamRef]bool{{Space: "default", Name: "notes"}: false, {}: true} {
			time.Sleep(time.Second / 7)
			owner.calls.Store(0)
			if _, err := owner.Verify(t.Context(), only, nil); err != nil {
				t.Fatal(err)
			}

			synctest.Wait()
			if got := owner.calls.Load() > 0; got != want {
				t.Errorf("verifying %q: searched for problems = %t, want %t", only.Name, got, want)
			}
		}
	})
}

// Verify finds the same corruption in a stopped and a running relay. A running relay then
// disables only the corrupt stream.
func TestVerifyCorruption(t *testing.T) {
	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	for range 3 {
		srv.Append(t, "corrupt", 1, bytes.Repeat([]byte("mark"), 2000))
		srv.Append(t, "corrupt", 1, []byte("the rest"))
		srv.Append(t, "intact", 1, []byte("other"))
	}
	if err := srv.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
	want := admin.Verification{
		Streams: 2, Entries: 9, Bytes: 3 * (8000 + 8 + 5), Whole: true,
	}
	took := cmpopts.IgnoreFields(admin.Verification{}, "Took")
	verifyStopped := func() admin.Verification {
		t.Helper()
		s, err := relay.OpenReadOnly(t.Context(), dir)
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		v, err := s.Verify(t.Context(), admin.StreamRef{}, nil)
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	if diff := cmp.Diff(want, verifyStopped(), took); diff != "" {
		t.Errorf("before corruption (-want +got):\n%s", diff)
	}

	path := filepath.Join(dir, "hearth.db")
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	// Replace every occurrence, since SQLite leaves copies in free pages.
	data = bytes.ReplaceAll(data, bytes.Repeat([]byte("mark"), 500), bytes.Repeat([]byte("dark"), 500))
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	at := func(v admin.Verification) uint64 {
		t.Helper()
		if len(v.Damaged) != 1 || v.Damaged[0].StreamRef != (admin.StreamRef{Space: "default", Name: "corrupt"}) {
			t.Fatalf("Verify = %+v, want one corrupt stream", v)
		}
		return v.Damaged[0].Position
	}
	position := at(verifyStopped())

	srv = relaytest.Start(t, dir)
	if status := srv.Append(t, "corrupt", 1, []byte("before it is noticed")); status != http.StatusOK {
		t.Errorf("status %d", status)
	}
	c := adminhttp.NewClient(adminhttp.At(srv.URL, srv.OwnerToken()))
	defer c.Close()
	v, err := c.Verify(t.Context(), admin.StreamRef{}, nil)
	if err != nil || at(v) != position {
		t.Errorf("Verify = %+v, %v; want corruption at %d", v, err, position)
	}
	for stream, want := range map[string]int{"corrupt": http.StatusInternalServerError, "intact": http.StatusOK} {
		if status := srv.Append(t, stream, 1, []byte("more")); status != want {
			t.Errorf("append to %s: unexpected status %d", stream, status)
		}
		if status, err := relaytest.Request(srv.Client, http.MethodGet, srv.URL+"/v1/streams/"+stream+"/entries", nil, new(relaytest.Page)); status != want {
			t.Errorf("read of %s: unexpected status %d, %v", stream, status, err)
		}
	}
	o, err := c.Overview(t.Context())
	if err != nil || o.Checked.IsZero() || len(o.Damaged) != 1 || !strings.Contains(o.Damaged[0].Reason, "link") {
		t.Errorf("Overview = %+v, %v; want one stream with a bad link", o, err)
	}
	if _, err := c.Verify(t.Context(), admin.StreamRef{Space: "default", Name: "none"}, nil); !errors.Is(err, admin.ErrNotFound) {
		t.Errorf("missing stream: got %v, want ErrNotFound", err)
	}
}
