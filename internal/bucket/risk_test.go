package bucket_test

import (
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/internal/bucket"
	"hearth/internal/bucket/buckettest"
)

func TestRisk(t *testing.T) {
	s, c := start(t)
	blob := "d/" + strings.Repeat("a", 64)
	onBlob := func(h buckettest.Hook) buckettest.Hook {
		return func(w http.ResponseWriter, r *http.Request) bool {
			return strings.HasSuffix(r.URL.Path, blob) && h(w, r)
		}
	}
	versionedPut := func(requestID string) buckettest.Hook {
		return onBlob(func(w http.ResponseWriter, r *http.Request) bool {
			w.Header().Set("X-Amz-Request-Id", requestID)
			w.Header().Set("X-Amz-Version-Id", "1")
			buckettest.Expire(w, r)
			if r.Method == http.MethodGet {
				w.WriteHeader(http.StatusNotFound)
			}
			return true
		})
	}
	archiveTier := onBlob(func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodGet {
			buckettest.Refuse(w, http.StatusForbidden, "InvalidObjectState", "archived")
		}
		return r.Method == http.MethodGet
	})

	use := func(hook buckettest.Hook) (risk bucket.Risk, requests int32) {
		var n atomic.Int32
		s.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
			n.Add(1)
			return hook != nil && hook(w, r)
		})

		check(t, c.Put(t.Context(), blob, nil))
		_, _ = c.Read(t.Context(), blob, 1) // some hooks refuse it
		for _, dir := range []string{"d/", "other/"} {
			_, err := c.List(t.Context(), dir, true)
			check(t, err)
		}
		return c.Risk(), n.Load()
	}
	_, usual := use(nil)

	for _, test := range []struct {
		name string
		hook buckettest.Hook
		want bucket.Risk
	}{
		{"GLACIER", s.Archive("GLACIER"), bucket.Cold},
		{"DEEP_ARCHIVE", s.Archive("DEEP_ARCHIVE"), bucket.Cold},
		{"readable class", s.Archive("GLACIER_IR"), ""},
		{"archive tier", archiveTier, bucket.Cold},
		{"all expire", buckettest.Expire, bucket.Expiring},
		{"blobs expire", onBlob(buckettest.Expire), bucket.Expiring},
		{"versioned", versionedPut("4442587FB7D0A2F9"), bucket.Expiring},
		{"versioned Ceph", versionedPut("tx000001-0065-default"), ""},
	} {
		if risk, requests := use(test.hook); risk != test.want || requests != usual {
			t.Errorf("%s: got %q after %d requests, want %q after %d", test.name, risk, requests, test.want, usual)
		}
		if risk, _ := use(nil); risk != "" {
			t.Errorf("%s: got %q without the rule", test.name, risk)
		}
	}
}

func TestSelfTestNotesExpiry(t *testing.T) {
	s, c := start(t)
	s.Intercept(buckettest.Expire)
	if notes, err := c.SelfTest(t.Context()); err != nil || !slices.Contains(notes, bucket.Expiring.Advice()) {
		t.Errorf("got %q, %v; want a note about the expiry", notes, err)
	}
}
