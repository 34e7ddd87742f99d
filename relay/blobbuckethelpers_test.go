package relay_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/internal/base/cause"
	"hearth/internal/bucket"
	"hearth/internal/bucket/buckettest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/adminservice"
	"hearth/relay/relaytest"
)

const (
	livePrefix  = "live/"
	ownerMarker = livePrefix + "hearth-owner.json"
)

// bucketRelay is a blobRelay with a server for its blobs.
type bucketRelay struct {
	blobRelay
	s3 *buckettest.Server
}

// startBucketRelay starts a relay with blobs in a new bucket.
func startBucketRelay(t *testing.T, blobs ...string) bucketRelay {
	t.Helper()
	r := bucketRelay{blobRelay{t: t, dir: t.TempDir()}, buckettest.Start(t)}
	r.configure(r.s3.Config("live"))
	r = r.startIn(r.dir)
	for _, data := range blobs {
		r.put(data, "200")
	}
	return r
}

func (r bucketRelay) settings() string { return filepath.Join(r.dir, "settings.json") }

func (r bucketRelay) configure(c bucket.Config) {
	data, err := json.Marshal(map[string]any{
		"blob_store": c.URL, "blob_store_endpoint": c.Endpoint, "blob_store_region": "home",
		"automations": map[string]any{"secrets": map[string]string{"blob_store_key_id": c.KeyID, "blob_store_secret": c.Secret}},
	})
	r.check(err)
	r.check(os.WriteFile(r.settings(), data, 0o600))
}

func (r bucketRelay) startIn(dir string) bucketRelay {
	r.t.Helper()
	return bucketRelay{startBlobRelay(r.t, dir, relay.Options{}), r.s3}
}

func (r bucketRelay) restart() bucketRelay {
	r.t.Helper()
	r.Stop(r.t)
	return r.startIn(r.dir)
}

// key returns the key of a stored blob, or "".
func (r bucketRelay) key(data string) string {
	for key := range r.s3.Objects("") {
		if strings.HasSuffix(key, blobID(data).String()) {
			return key
		}
	}
	return ""
}

func (r blobRelay) wantServed(blobs ...string) {
	r.t.Helper()
	for _, data := range blobs {
		r.want(r.do("GET", r.url(data), nil), "200 "+data)
	}
}

func (r blobRelay) wantError(err error, text string) {
	r.t.Helper()
	if err == nil || !strings.Contains(cause.Text(err), text) {
		r.t.Errorf("got %v, want an error with %q", err, text)
	}
}

// waitWarning waits until the overview and the alerts have only a warning with this code and text.
func (r blobRelay) waitWarning(code admin.ProblemCode, text string) {
	r.t.Helper()
	relaytest.Eventually(r.t, "a warning with "+text, func() bool {
		o, err := r.owner.Overview(r.t.Context())
		r.check(err)
		return len(o.JSON().Warnings) == 1 && o.JSON().Warnings[0].Code == code && strings.Contains(o.JSON().Warnings[0].Title+o.JSON().Warnings[0].Advice, text)
	})

	list := adminservice.Problems(r.t.Context(), r.Owner())
	for _, p := range r.AdminService().Messages(r.t.Context(), list) {
		if strings.Contains(p.Text, text) {
			return
		}
	}
	r.t.Errorf("no alert has %q", text)
}

// wantBusy checks that the relay refuses all work on a blob, and does not take it for lost.
func (r blobRelay) wantBusy(data string) {
	r.t.Helper()
	if _, err := r.owner.Verify(r.t.Context(), admin.StreamRef{}, nil); err == nil {
		r.t.Error("Verify succeeded")
	}
	r.want(r.do("GET", r.url(data), nil), "503 busy")
	r.put("refused", "503 busy")
	if lost, err := r.owner.LostBlobs(r.t.Context(), relaytest.Ref("photos")); err != nil || len(lost) > 0 {
		r.t.Errorf("LostBlobs = %v, %v, want none", lost, err)
	}
}

// freeze returns a function that checks that the bucket has not changed.
func (r bucketRelay) freeze() (wantUnchanged func()) {
	before := r.s3.Objects("")
	return func() {
		r.t.Helper()
		if after := r.s3.Objects(""); !maps.EqualFunc(before, after, bytes.Equal) {
			r.t.Errorf("the bucket changed from %q to %q", slices.Sorted(maps.Keys(before)), slices.Sorted(maps.Keys(after)))
		}
	}
}

// copyToBucket and copyFromBucket do what rclone copy does.
func (r bucketRelay) copyToBucket() {
	blobs := os.DirFS(filepath.Join(r.dir, "blobs"))
	r.check(fs.WalkDir(blobs, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := fs.ReadFile(blobs, name)
		r.s3.Put(livePrefix+name, data)
		return err
	}))
}

func (r bucketRelay) copyFromBucket() {
	for name, data := range r.s3.Objects(livePrefix) {
		path := filepath.Join(r.dir, "blobs", name)
		r.check(os.MkdirAll(filepath.Dir(path), 0o700))
		r.check(os.WriteFile(path, data, 0o600))
	}
}

func (r bucketRelay) emptyBucket() {
	for key := range r.s3.Objects("") {
		r.s3.Delete(key)
	}
}

func (r blobRelay) takeOver(force bool) error {
	_, err := r.Owner().TakeOver(r.t.Context(), admin.Takeover{Force: force})
	return err
}

// stopped calls use with the stopped relay in dir.
func (r blobRelay) stopped(dir string, use func(s *relay.ReadOnlyRelay) error) error {
	s, err := relay.OpenReadOnly(r.t.Context(), dir)
	r.check(err)
	err = use(s)
	return errors.Join(err, s.Close())
}

func (r blobRelay) takeOverStopped(dir string, force bool) error {
	return r.stopped(dir, func(s *relay.ReadOnlyRelay) error {
		_, err := s.TakeOver(r.t.Context(), admin.Takeover{Force: force})
		return err
	})
}

func (r blobRelay) erase(dir string) error {
	return relay.Edit(r.t.Context(), dir, func(editor admin.StoppedEditor) error {
		return editor.EraseStream(r.t.Context(), relaytest.Ref("photos"))
	})
}

// refusing returns a hook that refuses the requests with a method.
func refusing(method string, status int, code, message string) buckettest.Hook {
	return func(w http.ResponseWriter, r *http.Request) bool {
		if method != "" && r.Method != method {
			return false
		}
		io.Copy(io.Discard, r.Body)
		buckettest.Refuse(w, status, code, message)
		return true
	}
}

var lockedBucket = refusing("POST", http.StatusForbidden, "AccessDenied", "the object is protected by object lock")
