package bucket

import (
	"net/http"
	"strings"
	"sync"
)

// Risk is a reason why a bucket will not return its objects, usually a lifecycle rule. The
// empty one means that none is known. The values are stored.
//
// Risks are read from ordinary responses, because many keys may not read the lifecycle rules.
type Risk string

// Risks.
const (
	Cold     Risk = "cold"
	Expiring Risk = "expiring"
)

// Advice returns the cause and its remedy in sentences, or "" for no risk.
func (r Risk) Advice() string {
	switch r {
	case Cold:
		return "The bucket has moved files to cold storage, where Hearth cannot read them. " +
			"Remove its lifecycle rule, and move the files back to the standard storage class."
	case Expiring:
		return "The bucket has set a date on which it deletes files that Hearth still needs. " +
			"Remove its lifecycle rule that expires current objects."
	}
	return ""
}

// Risk returns what the responses so far have shown. It sends no request.
func (c *Client) Risk() Risk {
	c.risks.mu.Lock()
	defer c.risks.mu.Unlock()

	switch {
	case len(c.risks.cold) > 0:
		return Cold
	case c.risks.expiring != "":
		return Expiring
	}
	return ""
}

// risks remembers where a risk was seen, so that a later response from there ends it.
type risks struct {
	mu       sync.Mutex
	cold     map[string]bool // listed directories, and objects that refused a read
	expiring string          // the path of an object with an expiry date
}

// isCold reports whether the objects of a storage class must be restored before a read.
func isCold(class string) bool { return class == "GLACIER" || class == "DEEP_ARCHIVE" }

func (r *risks) noteCold(name string, cold bool) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if cold {
		r.cold[name] = true
	} else {
		delete(r.cold, name)
	}
}

// noteExpiry prefers to remember the marker, because it is read regularly.
func (r *risks) noteExpiry(path string, h http.Header) {
	r.mu.Lock()
	defer r.mu.Unlock()

	switch expires := hasExpiry(h); {
	case expires && (r.expiring == "" || strings.HasSuffix(path, ownerName)):
		r.expiring = path
	case !expires && r.expiring == path:
		r.expiring = ""
	}
}

// hasExpiry reports whether a response gives the date on which its object is deleted.
func hasExpiry(h http.Header) bool {
	// In a versioned bucket, Ceph before 2026 reports the harmless rule for earlier versions instead.
	ceph := strings.HasPrefix(h.Get("X-Amz-Request-Id"), "tx")
	if ceph && h.Get("X-Amz-Version-Id") != "" {
		return false
	}
	return strings.Contains(h.Get("X-Amz-Expiration"), "expiry-date=")
}

// expiryTransport looks for expiry dates in all responses.
type expiryTransport struct {
	http.RoundTripper
	risks *risks
}

// RoundTrip implements [http.RoundTripper].
func (t expiryTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.RoundTripper.RoundTrip(r)
	if err == nil && response.StatusCode < http.StatusMultipleChoices {
		t.risks.noteExpiry(r.URL.Path, response.Header)
	}
	return response, err
}
