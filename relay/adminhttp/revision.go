package adminhttp

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"hearth/internal/base/version"
	"hearth/relay/admin"
)

// Revision numbers the owner's routes with their requests and responses. A relay serves only the
// clients of its own revision. Raise it with every change of a route, or of what a route means.
const Revision = 5

const (
	// revisionParam holds the client's revision. It is a query parameter, because the releases
	// without a revision refuse an unknown parameter before they act, but would ignore a header.
	revisionParam = "revision"

	// revisionHeader holds the relay's revision in every response to the owner.
	revisionHeader = "Hearth-Revision"

	// beforeRevisions stands for the version of a program that sends no revision.
	beforeRevisions = "0.11 or earlier"
)

// stableRoutes serve every revision, so their fields must stay. Commands probe the overview to find
// a running relay, and docs/protocol/blobs.md documents the other routes.
var stableRoutes = []string{
	"GET /overview",
	"POST /blobs/delete", "POST /blobs/lost", "POST /blobs/protected", "POST /blobs/repair", "POST /streams/cutoff",
}

// needsRevision reports whether r is for a route of the owner that is not stable.
func needsRevision(r *http.Request) bool {
	path, ok := strings.CutPrefix(r.URL.Path, Prefix)
	method := r.Method
	if method == http.MethodHead {
		method = http.MethodGet
	}
	return ok && !slices.Contains(stableRoutes, method+" /"+path)
}

// SetRevision adds this program's revision to a request, if its route needs one.
func SetRevision(r *http.Request) {
	if needsRevision(r) {
		param := revisionParam + "=" + strconv.Itoa(Revision)
		r.URL.RawQuery = strings.TrimSuffix(param+"&"+r.URL.RawQuery, "&")
	}
}

// checkRevision refuses a request of another revision. It returns the request without the parameter.
//
// The status is 409. Release 0.11 takes 404 for a relay that lacks a route, and then goes on without it.
func checkRevision(w http.ResponseWriter, r *http.Request) (*http.Request, error) {
	w.Header().Set(revisionHeader, strconv.Itoa(Revision))
	if !needsRevision(r) {
		return r, nil
	}

	first, rest, _ := strings.Cut(r.URL.RawQuery, "&")
	revision, sent := strings.CutPrefix(first, revisionParam+"=")
	if !sent || revision != strconv.Itoa(Revision) {
		mismatch := &admin.MismatchError{Relay: version.Current, Own: beforeRevisions}
		if sent {
			mismatch.Own = "another version"
		}
		return nil, &Refusal{Status: http.StatusConflict, Code: "version_mismatch", Message: mismatch.Error()}
	}

	r = r.Clone(r.Context())
	r.URL.RawQuery = rest
	return r, nil
}

// explainRefusal returns an [*admin.MismatchError] if the revision has caused a refusal, and otherwise refusal.
func (c *Client) explainRefusal(ctx context.Context, response *http.Response, refusal error) error {
	// A link, and a relay that does not know the client, refuse with other statuses and without the header.
	statuses := []int{http.StatusBadRequest, http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusConflict}
	sameRevision := revisionOf(response.Header) == Revision
	if sameRevision || !needsRevision(response.Request) || !slices.Contains(statuses, response.StatusCode) {
		return refusal
	}

	// A failure replaces the refusal too, which could pass for a missing stream.
	relayVersion, revision, err := c.readVersion(ctx)
	if err != nil {
		return err
	}
	if revision == Revision {
		return errIntercepted
	}

	mismatch := Mismatch(relayVersion, revision)
	mismatch.Restart = c.Local && revision < Revision
	return mismatch
}

// readVersion asks the relay for its version and revision.
func (c *Client) readVersion(ctx context.Context) (relayVersion string, revision int, err error) {
	ctx, cancel := context.WithTimeout(ctx, getTimeout)
	defer cancel()

	response, err := c.send(ctx, http.MethodGet, "overview", nil, "")
	if err != nil {
		return "", 0, err
	}
	defer response.Body.Close()

	overview, err := decodeJSON[admin.Overview](readLimited(response.Body))
	return overview.Version, revisionOf(response.Header), err
}

// errIntercepted is no [UnreachableError], because a command would retry a proxy's refusal for ever.
var errIntercepted = errors.New("the request was refused by a proxy, or by another version of the relay before a restart")

// revisionOf returns the revision in the header of a response, or 0.
func revisionOf(header http.Header) int {
	revision, _ := strconv.Atoi(header.Get(revisionHeader))
	return revision
}

// Mismatch returns the error for a relay that reports another revision. Its version may be empty.
func Mismatch(relayVersion string, revision int) *admin.MismatchError {
	unnamed := "of an unknown version"
	if revision == 0 {
		unnamed = beforeRevisions
	}
	return &admin.MismatchError{Relay: cmp.Or(version.Clean(relayVersion), unnamed), Own: version.Current}
}
