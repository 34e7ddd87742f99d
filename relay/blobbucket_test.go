package relay_test

import (
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"hearth/internal/bucket"
	"hearth/internal/bucket/buckettest"
	"hearth/relay"
	"hearth/relay/admin/problem"
	"hearth/relay/admin/refusal"
	"hearth/relay/relaytest"
)

func TestBucketBlobRequests(t *testing.T) {
	t.Parallel()
	const digits = "0123456789"
	r := startBucketRelay(t, digits, "")
	r.want(r.do("PUT", r.url("chunked"), io.MultiReader(strings.NewReader("chunked"))), "200")

	wantUnchanged := r.freeze()
	r.want(r.do("PUT", r.url(digits), strings.NewReader("9876543210")), "400 bad_request")
	r.want(r.do("PUT", r.url("a"), io.MultiReader(strings.NewReader("b"))), "400 bad_request")
	r.want(r.do("GET", r.url("a"), nil), "404 blob_not_found")
	wantUnchanged()
	r.wantServed(digits, "", "chunked")
	r.wantListed(digits, "", "chunked")
	r.wantWarnings()
	if _, err := os.Stat(filepath.Join(r.dir, "blobs")); err == nil {
		t.Error("the relay created the folder blobs")
	}

	ranges := make(chan string, 10)
	r.s3.Intercept(func(_ http.ResponseWriter, req *http.Request) bool {
		if req.Method == http.MethodGet && strings.HasSuffix(req.URL.Path, blobID(digits).String()) {
			ranges <- req.Header.Get("Range")
		}
		return false
	})
	r.want(r.do("HEAD", r.url(digits), nil), "200")
	r.want(r.do("GET", r.url(digits), nil, "Range", "bytes=10-"), "416")
	r.want(r.do("GET", r.url(digits), nil, "Range", "bytes=2-4"), "206 234")
	r.want(r.do("GET", r.url(digits), nil, "Range", "bytes=-1"), "206 9")
	if got := <-ranges + " " + <-ranges; got != "bytes=2-4 bytes=9-9" {
		t.Errorf("fetched %q, want only the two ranges", got)
	}

	r.s3.Delete(r.key(digits))
	r.want(r.do("GET", r.url(digits), nil), "404 blob_not_found")
	r.wantWarnings(problem.BlobsLost)
	r.put(digits, "200")
	r.wantWarnings()
}

func TestMoveBlobs(t *testing.T) {
	t.Parallel()
	r := bucketRelay{startBlobRelay(t, t.TempDir(), relay.Options{}), buckettest.Start(t)}
	r.put("first", "200")
	r.configure(r.s3.Config("live"))
	wantUnchanged := r.freeze()
	r = r.restart()
	r.wantBusy("first")
	r.waitWarning(problem.BlobsOffline, "lacks 1 of 1 blobs")
	wantUnchanged()

	r.copyToBucket()
	r = r.restart()
	r.put("second", "200")
	r.wantServed("first")

	r.copyFromBucket()
	r.check(os.Remove(r.settings()))
	r = r.restart()
	wantUnchanged = r.freeze()
	r.put("third", "200")
	r.wantServed("first", "second")

	// The bucket still has the relay's marker, but not its latest blob.
	r.configure(r.s3.Config("live"))
	r = r.restart()
	r.wantBusy("third")
	r.waitWarning(problem.BlobsOffline, "lacks 1 of 3 blobs")
	r.waitWarning(problem.BlobsOffline, "restore a backup")
	wantUnchanged()
	r.check(r.takeOver(false))
	r.wantServed("first", "second", "third")
	r.wantWarnings()
}

// The setting is removed, but the blobs are not copied back.
func TestStaleBlobsFolder(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "first")
	r.copyFromBucket()
	r.put("second", "200")
	r.check(os.Remove(r.settings()))
	r = r.restart()
	r.verify()
	r.wantWarnings(problem.BlobsLost)

	r.configure(r.s3.Config("live"))
	r = r.restart()
	r.verify()
	r.wantListed("first", "second")
	r.wantWarnings()
}

func TestUnusableBucket(t *testing.T) {
	for _, name := range []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"} {
		t.Setenv(name, "")
	}

	configure := func(change func(c *bucket.Config)) func(r bucketRelay) {
		return func(r bucketRelay) {
			c := r.s3.Config("live")
			change(&c)
			r.configure(c)
		}
	}
	marker := func(text string) func(r bucketRelay) {
		return func(r bucketRelay) { r.s3.Put(ownerMarker, []byte(text)) }
	}
	proxy := func(w http.ResponseWriter, r *http.Request) bool {
		http.NotFound(w, r)
		return true
	}
	for name, test := range map[string]struct {
		cause      string
		spoil      func(r bucketRelay)
		atNextOpen bool
	}{
		"wrong prefix":     {"lacks 1 of 1", configure(func(c *bucket.Config) { c.URL += "2" }), true},
		"backup copies":    {"backups delete", configure(func(c *bucket.Config) { c.URL += "/backup-blobs" }), true},
		"wrong key":        {"key is wrong", configure(func(c *bucket.Config) { c.KeyID = "other" }), true},
		"no key":           {"credentials are missing", configure(func(c *bucket.Config) { c.KeyID, c.Secret = "", "" }), true},
		"invalid settings": {"is invalid", func(r bucketRelay) { r.check(os.WriteFile(r.settings(), []byte("{"), 0o600)) }, true},
		"other purpose":    {"holds a relay's backups", marker(`{"purpose": "backups"}`), true},
		"other relay":      {"another relay", marker(`{"purpose": "content", "relay": "x", "folder": "y"}`), true},
		"emptied":          {"lacks 1 of 1", bucketRelay.emptyBucket, false},
		"deleted":          {"does not exist", func(r bucketRelay) { r.s3.Intercept(refusing("", 404, "NoSuchBucket", "gone")) }, false},
		"proxy":            {"s3://home/live", func(r bucketRelay) { r.s3.Intercept(proxy) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := startBucketRelay(t, "old")
			test.spoil(r)
			defer r.freeze()()
			if !test.atNextOpen {
				r.wantBusy("old")
				r.waitWarning(problem.BlobsOffline, test.cause)
			}

			r = r.restart()
			r.wantBusy("old")
			r.waitWarning(problem.BlobsOffline, test.cause)
			if _, err := r.delete(r.Cursor(t, "photos"), "old"); err == nil {
				t.Error("deleted a blob")
			}
			r.Stop(t)
			r.wantError(r.erase(r.dir), "nothing was erased")
		})
	}
}

// A copy that refills an emptied bucket may bring the marker first.
func TestRefilledBucket(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "old")
	marker := r.s3.Objects("")[ownerMarker]
	r.emptyBucket()
	r.wantBusy("old")
	r.waitWarning(problem.BlobsOffline, "lacks 1 of 1")

	r.s3.Put(ownerMarker, marker)
	r.restart().wantBusy("old")
}

// The endpoint may come from the environment.
func TestStaleReplica(t *testing.T) {
	r := startBucketRelay(t, "old")
	replica := buckettest.Start(t)
	for key, data := range r.s3.Objects("") {
		replica.Put(key, data)
	}

	c := r.s3.Config("live")
	c.Endpoint = ""
	t.Setenv("AWS_ENDPOINT_URL_S3", r.s3.URL)
	r.configure(c)
	r = r.restart()
	r.put("new", "200")

	r.Stop(t)
	t.Setenv("AWS_ENDPOINT_URL_S3", replica.URL)
	r.startIn(r.dir).wantBusy("new")
}

func TestBucketOutage(t *testing.T) {
	t.Parallel()
	for _, restart := range []bool{false, true} {
		r := startBucketRelay(t, "old")
		r.s3.Intercept(buckettest.Down)
		if restart {
			r = r.restart()
		}

		r.want(r.do("GET", r.url("old"), nil), "503 busy")
		r.waitWarning(problem.BlobsOffline, "unreachable")
		r.wantBusy("old")
		r.want(r.do("GET", r.path, nil), "503 busy")
		r.want(r.do("GET", "/v1/streams/photos/entries", nil), "200")

		r.s3.Intercept(nil)
		relaytest.Eventually(t, "the recovery", func() bool { return r.do("GET", r.url("old"), nil) == "200 old" })
		r.wantWarnings()
		r.put("new", "200")
	}
}

func TestHungBucket(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "old")
	hung := make(chan struct{}, 100)
	r.s3.Intercept(func(_ http.ResponseWriter, req *http.Request) bool {
		hung <- struct{}{}
		<-req.Context().Done()
		return true
	})

	var clients sync.WaitGroup
	defer clients.Wait()
	for range 2 { // the second time, the first probe hangs
		url, client := r.URL+r.url("old"), r.Client
		clients.Go(func() { relaytest.Request(client, "GET", url, nil, nil) })
		<-hung

		r.want(r.do("GET", "/health", nil), "200")
		r.wantWarnings()
		if status := r.Append(t, "notes", 0, []byte("x")); status != http.StatusOK {
			t.Errorf("append: status %d", status)
		}

		now, cancel := context.WithCancel(t.Context())
		cancel()
		r.check(r.Shutdown(now))
		r = r.startIn(r.dir)
	}
}

func TestBucketRefusesPuts(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "old")
	for _, test := range []struct{ code, want, cause, advice string }{
		{"QuotaExceeded", "507 storage_full", "bucket is full", "Raise the bucket's quota"},
		{"AccessDenied", "503 busy", "access is denied", "check the bucket"},
	} {
		r.s3.Intercept(refusing("PUT", http.StatusForbidden, test.code, "refused"))
		r.put("new", test.want)
		r.waitWarning(problem.BlobsOffline, test.cause)
		r.wantServed("old")
		r.wantListed("old")

		list, err := r.Owner().Refusals(t.Context())
		r.check(err)
		if advice := refusal.Explain(list[0]).Advice; !strings.Contains(advice, test.advice) {
			t.Errorf("the advice for %s is %q, want %q", test.code, advice, test.advice)
		}

		r.s3.Intercept(nil)
		r.put("old", "200")
		r.wantWarnings()
	}
}

func TestFullBucketRemedy(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "old")
	r.s3.Intercept(refusing("PUT", http.StatusForbidden, "QuotaExceeded", "refused"))
	r.put("new", "507 storage_full")
	r.waitWarning(problem.BlobsOffline, "Delete nothing in the bucket yourself")

	list, err := r.Owner().Refusals(t.Context())
	r.check(err)
	if len(list) == 0 || !strings.Contains(list[0].Message, "bucket is full") {
		t.Errorf("got the refusals %+v, want one that names the bucket", list)
	}
}

func TestDeleteFromBucket(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "kept", "retired")
	r.s3.Intercept(lockedBucket)
	_, err := r.delete(r.Cursor(t, "photos"), "retired")
	r.wantError(err, "retention lock")
	if err != nil && strings.Contains(err.Error(), "unavailable") {
		t.Errorf("a lock is reported as an outage: %v", err)
	}
	r.verify()
	r.wantListed("kept", "retired") // so the next clean-up tries again
	r.wantWarnings()

	r.s3.Intercept(nil)
	if freed, err := r.delete(r.Cursor(t, "photos"), "retired"); err != nil || freed != 7 || r.key("retired") != "" {
		t.Errorf("freed %d bytes, %v, and left %q", freed, err, r.key("retired"))
	}
	r.wantServed("kept")
}

func TestEraseFromBucket(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "private")
	r.Append(t, "other", 0, []byte("x"))
	r.want(r.do("PUT", "/blobs/v1/streams/other/"+r.Stream(t, "other").Identity+"/"+blobID("kept").String(), strings.NewReader("kept")), "200")
	r.Stop(t)
	r.copyFromBucket() // as left by a move

	r.s3.Intercept(lockedBucket)
	r.wantError(r.erase(r.dir), "erase it again")
	r.check(r.stopped(r.dir, func(s *relay.ReadOnlyRelay) error {
		o, err := s.Overview(t.Context())
		if len(o.JSON().Warnings) != 1 || !strings.Contains(o.JSON().Warnings[0].Title, "still in the bucket") {
			t.Errorf("got warnings %v, want one about the blobs that are left", o.JSON().Warnings)
		}
		return err
	}))

	r.s3.Intercept(nil)
	r.check(r.erase(r.dir))
	if left := r.key("private") + r.file("private"); left != "" || r.key("kept") == "" || r.file("kept") == "" {
		t.Errorf("the erasure left %q, or deleted another stream's blob", left)
	}
}

func TestExportAndImportWithBucket(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "photo")
	to := bucketRelay{blobRelay{t: t, dir: t.TempDir()}, buckettest.Start(t)}
	to.configure(to.s3.Config("live"))
	empty := relaytest.Start(t, to.dir)
	empty.Import(t, r.Export(t, "photos"))
	empty.Stop(t)

	to = to.startIn(to.dir)
	to.wantServed("photo")
	if to.key("photo") != r.key("photo") {
		t.Errorf("the import stored %q, want %q", to.key("photo"), r.key("photo"))
	}
}

func TestUnreadableSettingsWithoutBucket(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(path string) error{
		"invalid":  func(path string) error { return os.WriteFile(path, []byte("{"), 0o600) },
		"folder":   func(path string) error { return os.Mkdir(path, 0o700) },
		"too long": func(path string) error { return os.WriteFile(path, make([]byte, 1<<20), 0o600) },
	} {
		r := bucketRelay{blobRelay: startBlobRelay(t, t.TempDir(), relay.Options{})}
		r.put("old", "200")
		r.check(spoil(r.settings()))
		r = r.restart()
		r.put("new", "200")
		r.wantServed("old")
		r.wantWarnings()
		if _, err := os.Stat(filepath.Join(r.dir, "blob-store")); err == nil {
			t.Errorf("%s: the relay recorded a bucket", name)
		}
	}
}
