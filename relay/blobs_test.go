package relay_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/base/testhook"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/adminhttp"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
)

// blobRelay is a relay with the stream "photos".
type blobRelay struct {
	*relaytest.Server
	t     *testing.T
	dir   string
	path  string // of the stream's blobs
	owner admin.Owner
}

func startBlobRelay(t *testing.T, dir string, o relay.Options) blobRelay {
	t.Helper()
	srv := relaytest.StartWith(t, dir, o)
	srv.Append(t, "photos", 0, []byte("x"))
	c := adminhttp.NewClient(adminhttp.At(srv.URL, srv.OwnerToken()))
	t.Cleanup(func() { c.Close() })
	return blobRelay{srv, t, dir, "/blobs/v1/streams/photos/" + srv.Stream(t, "photos").Identity, c}
}

func blobID(data string) protocol.BlobID { return sha256.Sum256([]byte(data)) }

// do returns the status and the body or refusal code, as in "404 blob_not_found".
func (r blobRelay) do(method, path string, body io.Reader, headers ...string) string {
	r.t.Helper()
	req, err := http.NewRequestWithContext(r.t.Context(), method, r.URL+path, body)
	r.check(err)
	for pair := range slices.Chunk(headers, 2) {
		req.Header.Set(pair[0], pair[1])
	}
	resp, err := r.Client.Do(req)
	r.check(err)
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	r.check(err)

	if resp.StatusCode >= 400 {
		var p protocol.Problem
		r.check(cbor.Unmarshal(data, &p))
		data = []byte(p.Code)
	}
	return fmt.Sprintf("%d %s%s", resp.StatusCode, data, resp.Header.Get("Content-Range"))
}

func (r blobRelay) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r blobRelay) want(got, prefix string) {
	r.t.Helper()
	if !strings.HasPrefix(got, prefix) {
		r.t.Errorf("got %.100q, want %q", got, prefix)
	}
}

func (r blobRelay) url(data string) string { return r.path + "/" + blobID(data).String() }

func (r blobRelay) put(data, want string, headers ...string) {
	r.t.Helper()
	r.want(r.do("PUT", r.url(data), strings.NewReader(data), headers...), want)
}

func (r blobRelay) wantListed(blobs ...string) {
	r.t.Helper()
	var page protocol.BlobPage
	r.check(cbor.Unmarshal([]byte(r.do("GET", r.path, nil)[4:]), &page))
	missing := slices.ContainsFunc(blobs, func(data string) bool {
		return !slices.ContainsFunc(page.Blobs, func(b protocol.BlobInfo) bool { return b.ID == blobID(data) && b.Size == int64(len(data)) })
	})
	if missing || len(page.Blobs) != len(blobs) {
		r.t.Errorf("listed %v, want %.20q", page.Blobs, blobs)
	}
}

func (r blobRelay) wantWarnings(codes ...admin.ProblemCode) {
	r.t.Helper()
	o, err := r.owner.Overview(r.t.Context())
	r.check(err)
	if !slices.EqualFunc(o.JSON().Warnings, codes, func(w admin.WarningJSON, code admin.ProblemCode) bool { return w.Code == code }) {
		r.t.Errorf("got warnings %v, want %q", o.JSON().Warnings, codes)
	}
}

func (r blobRelay) verify() admin.Verification {
	r.t.Helper()
	v, err := r.owner.Verify(r.t.Context(), admin.StreamRef{}, nil)
	r.check(err)
	return v
}

// file returns the path of a stored blob, or "".
func (r blobRelay) file(data string) string {
	files, _ := filepath.Glob(filepath.Join(r.dir, "blobs", "*", "*", blobID(data).String()))
	return strings.Join(files, "")
}

func (r blobRelay) delete(cursor string, blobs ...string) (int64, error) {
	d := admin.BlobDeletion{Space: "default", Stream: "photos", Retirement: cursor}
	for _, data := range blobs {
		d.IDs = append(d.IDs, blobID(data))
	}
	return r.owner.DeleteBlobs(r.t.Context(), d)
}

func TestBlobRequests(t *testing.T) {
	t.Parallel()
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	const digits = "0123456789"
	r.want(r.do("PUT", r.url(digits), io.MultiReader(strings.NewReader(digits))), "200") // chunked
	for header, want := range map[string]string{
		"": "200 " + digits, "items=1-2": "200 " + digits, "bytes=0-1,4-5": "200 " + digits,
		"bytes=2-4": "206 234bytes 2-4/10", "bytes=8-": "206 89bytes 8-9/10", "bytes=8-99": "206 89bytes 8-9/10",
		"bytes=-3": "206 789bytes 7-9/10", "bytes=-99": "206 " + digits + "bytes 0-9/10",
		"bytes=10-": "416 bad_rangebytes */10", "bytes=4-2": "416", "bytes=-0": "416", "bytes=4": "416", "bytes=x": "416",
	} {
		r.want(r.do("GET", r.url(digits), nil, "Range", header), want)
	}

	r.Publish(t, "events", "a")
	other := "/blobs/v1/streams/photos/" + protocol.Identity{}.String()
	tooLarge := make([]byte, protocol.MaxBlob+1)
	r.want(r.do("PUT", r.url("a"), strings.NewReader("b")), "400 bad_request")
	r.want(r.do("PUT", r.url(digits), strings.NewReader("b")), "400 bad_request")
	r.want(r.do("PUT", r.url(string(tooLarge)), io.MultiReader(bytes.NewReader(tooLarge))), "413 too_large")
	r.want(r.do("PUT", r.url("a")+"?reserve=2", strings.NewReader("a")), "400 bad_request")
	r.put("a", "400 bad_request", "Content-Encoding", "gzip")
	r.put("a", "404 stream_not_found", "Hearth-Space", "other")
	r.want(r.do("PUT", other, nil), "409 stream_replaced")
	r.want(r.do("GET", other, nil), "409 stream_replaced")
	r.want(r.do("PUT", "/blobs/v1/streams/events/"+r.Stream(t, "events").Identity, nil), "409 wrong_kind")
	r.want(r.do("GET", r.url("a"), nil), "404 blob_not_found")
	r.want(r.do("DELETE", r.url(digits), nil), "405 method_not_allowed")
	for _, path := range []string{r.path + "/..%2Fx", r.path + "0", r.path + "?after=x", r.path + "?limit=0", r.url(digits) + "?x=1"} {
		r.want(r.do("GET", path, nil), "400 bad_request")
	}

	r.wantListed(digits)
	r.want(r.do("GET", r.url(digits), nil), "200 "+digits)
	if left, _ := os.ReadDir(filepath.Join(r.dir, "blobs", "tmp")); len(left) > 0 {
		t.Errorf("refused puts left %v", left)
	}
	if s := r.Stream(t, "photos"); s.Blobs != 1 || s.BlobBytes != 10 {
		t.Errorf("the stream has %d blobs of %d bytes, want 1 of 10", s.Blobs, s.BlobBytes)
	}
	metrics := r.do("GET", "/metrics", nil)
	for _, line := range []string{"blobs 1", "blob_bytes 10", "blob_puts_total 1", "blobs_lost 0", `refusals_total{code="blob_not_found"} 1`} {
		if !strings.Contains(metrics, "\nhearth_"+line+"\n") {
			t.Errorf("the metrics lack %q", line)
		}
	}
}

func TestBlobQuota(t *testing.T) {
	t.Parallel()
	o := relay.Options{Quotas: map[string]uint64{"default": 10_000_000}} // with a reserve of 1 MB
	r := startBlobRelay(t, t.TempDir(), o)
	video := strings.Repeat("v", 8_900_000)
	r.put(video, "200")
	r.put(video, "200")

	r.Stop(t)
	r = startBlobRelay(t, r.dir, o)
	photo := strings.Repeat("p", 600_000)
	r.put(photo, "507 quota_exceeded")
	r.put(strings.Repeat("a", 500_000), "200")
	r.put(strings.Repeat("b", 500_000), "507 quota_exceeded")
	if status := r.Append(t, "photos", 0, make([]byte, 500_000)); status != http.StatusOK {
		t.Errorf("append to the reserve: status %d", status)
	}

	// The owner can clean up, but has no more room in other streams.
	r.Append(t, "notes", 0, []byte("x"))
	owner := []string{"Authorization", "Bearer " + r.OwnerToken(), "Content-Type", protocol.MediaType}
	batch := protocol.Batch{Entries: protocol.NewEntries([]byte("retire"))}.Append(nil)
	r.put(photo, "200", owner...)
	r.want(r.do("POST", "/v1/streams/photos/entries", bytes.NewReader(batch), owner[2:]...), "507 quota_exceeded")
	r.want(r.do("POST", "/v1/streams/notes/entries", bytes.NewReader(batch), owner...), "507 quota_exceeded")
	r.want(r.do("POST", "/v1/streams/photos/entries", bytes.NewReader(batch), owner...), "200")

	_, err := r.delete(r.Cursor(t, "photos"), video)
	r.check(err)
	r.put(photo+"2", "200")
}

func TestDeleteBlobs(t *testing.T) {
	t.Parallel()
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	r.put("kept", "200")
	r.put("retired", "200")
	good, err := protocol.ParseCursor(r.Cursor(t, "photos"))
	r.check(err)
	r.Append(t, "photos", 0, []byte("later"))

	for _, c := range []protocol.Cursor{
		{Stream: good.Stream, Seq: 1},
		{Stream: good.Stream, Seq: 2, Link: good.Link},
		{Stream: good.Stream, Seq: 3, Link: good.Link},
		{Stream: good.Stream, Link: protocol.Genesis(good.Stream)},
		{Seq: 1, Link: good.Link},
	} {
		if _, err := r.delete(c.String(), "retired"); err == nil {
			t.Errorf("deleted with the cursor %s", c)
		}
	}
	if _, err := r.delete(good.String(), make([]string, admin.MaxDeletion+1)...); err == nil {
		t.Error("deleted too many blobs")
	}
	r.wantListed("kept", "retired")

	for _, want := range []int64{7, 0} {
		if freed, err := r.delete(good.String(), "retired", "retired", "unknown"); err != nil || freed != want {
			t.Errorf("freed %d bytes, %v, want %d", freed, err, want)
		}
	}
	r.wantListed("kept")
	if file := r.file("retired"); file != "" {
		t.Errorf("%s remains", file)
	}
}

func TestLostBlobs(t *testing.T) {
	t.Parallel()
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	for _, data := range []string{"intact", "corrupt", "missing", "read"} {
		r.put(data, "200")
	}
	r.check(os.WriteFile(r.file("corrupt"), []byte("corrupT"), 0o600))
	r.check(os.Remove(r.file("missing")))
	r.check(os.Remove(r.file("read")))
	r.want(r.do("GET", r.url("read"), nil), "404 blob_not_found")
	r.wantListed("intact", "corrupt", "missing")

	r.Stop(t)
	stopped, err := relay.OpenReadOnly(t.Context(), r.dir)
	r.check(err)
	offline, err := stopped.Verify(t.Context(), relaytest.Ref("photos"), nil)
	r.check(errors.Join(err, stopped.Close()))
	r = startBlobRelay(t, r.dir, relay.Options{})
	for _, v := range []admin.Verification{offline, r.verify()} {
		if v.Blobs != 1 || !slices.Equal(v.Faults, []string{`Stream "photos" has missing or corrupt blobs: 3.`}) {
			t.Errorf("Verify = %+v, want 1 intact and 3 lost blobs", v)
		}
	}
	r.wantListed("intact")
	r.wantWarnings(problem.BlobsLost)

	r.put("corrupt", "200")
	r.put("read", "200")
	_, err = r.delete(r.Cursor(t, "photos"), "missing")
	r.check(err)
	r.wantWarnings()
	if v := r.verify(); !v.Sound() || v.Blobs != 3 || v.BlobBytes != 17 {
		t.Errorf("Verify = %+v, want 3 intact blobs of 17 bytes", v)
	}
}

func TestBlobStoreOutage(t *testing.T) {
	t.Parallel()
	for _, mountPoint := range []bool{false, true} {
		r := startBlobRelay(t, t.TempDir(), relay.Options{})
		r.put("old", "200")
		r.Stop(t)
		root, away := filepath.Join(r.dir, "blobs"), filepath.Join(r.dir, "away")
		r.check(os.Rename(root, away))
		if mountPoint {
			r.check(os.Mkdir(root, 0o700))
		}

		r = startBlobRelay(t, r.dir, relay.Options{})
		r.put("new", "503 busy")
		r.want(r.do("GET", r.url("old"), nil), "503 busy")
		r.want(r.do("GET", r.path, nil), "503 busy")
		if _, err := r.delete(r.Cursor(t, "photos"), "old"); err == nil {
			t.Error("deleted a blob during the outage")
		}
		if _, err := r.owner.Verify(t.Context(), admin.StreamRef{}, nil); err == nil || !strings.Contains(err.Error(), "unavailable") {
			t.Errorf("Verify: got %v, want the outage", err)
		}
		r.wantWarnings(problem.BlobsOffline)

		if err := os.Remove(root); (err == nil) != mountPoint {
			t.Fatalf("the relay wrote to the missing store: %v", err)
		}
		r.check(os.Rename(away, root))
		r.wantWarnings()
		r.wantListed("old")
		r.put("new", "200")
	}
}

// A restore brings an erased stream back for reading only.
func TestBlockedNameRefusesBlobs(t *testing.T) {
	t.Parallel()
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	r.put("old", "200")
	file := r.BackUp(t)
	r.Stop(t)
	r.check(relay.Edit(t.Context(), r.dir, func(editor admin.StoppedEditor) error {
		return editor.EraseStream(t.Context(), relaytest.Ref("photos"))
	}))
	relaytest.Restore(t, relay.Restore{File: file, Force: true}, r.dir)

	r = startBlobRelay(t, r.dir, relay.Options{})
	r.want(r.do("GET", r.url("old"), nil), "200 old")
	r.put("new", "403 forbidden")
	if file := r.file("new"); file != "" {
		t.Errorf("%s was stored", file)
	}

	r.check(r.Owner().ReleaseStream(t.Context(), relaytest.Ref("photos")))
	r.put("new", "200")
}

func TestStreamCutoff(t *testing.T) {
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	t.Cleanup(func() { testhook.ClockOffset.Store(0) })
	const day = 24 * time.Hour
	cutoff := func(stream string, age time.Duration) (admin.Cutoff, error) {
		return r.owner.StreamCutoff(context.Background(), admin.CutoffRequest{Space: "default", Stream: stream, Age: age})
	}

	// The clock was wrong for the third and the last entry.
	for _, age := range []time.Duration{10 * day, 5 * day, 20 * day, 2 * day, 20 * day} {
		testhook.ClockOffset.Store(int64(-age))
		r.Append(t, "log", 0, []byte("x"))
	}
	testhook.ClockOffset.Store(0)
	r.Stop(t)
	r = startBlobRelay(t, r.dir, relay.Options{})

	for _, jump := range []time.Duration{0, 365 * day} {
		testhook.ClockOffset.Store(int64(jump))
		for age, want := range map[time.Duration]uint64{0: 4, day: 4, 4 * day: 2, 6 * day: 1, 11 * day: 0} {
			if c, err := cutoff("log", age); err != nil || c.Position != want || time.Since(c.Now).Abs() > time.Hour {
				t.Errorf("jump %v, age %v: got %+v, %v, want position %d", jump, age, c, err, want)
			}
		}
	}
	if _, err := cutoff("none", 0); !errors.Is(err, admin.ErrNotFound) {
		t.Errorf("missing stream: got %v, want ErrNotFound", err)
	}
	if _, err := cutoff("log", -day); err == nil {
		t.Error("accepted a negative age")
	}
}

func TestBlobKeyLimits(t *testing.T) {
	t.Parallel()
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	limited, err := r.Owner().AddKey(t.Context(), admin.KeyRequest{Name: "limited", Rate: 1})
	r.check(err)
	r.put("a", "200", "Authorization", "Bearer "+limited.Secret)
	r.put("b", "429 rate_limited", "Authorization", "Bearer "+limited.Secret)

	// A key that is revoked during the upload stores nothing.
	stolen, err := r.Owner().AddKey(t.Context(), admin.KeyRequest{Name: "stolen"})
	r.check(err)
	body, sender := io.Pipe()
	go func() {
		defer sender.Close()
		sender.Write([]byte("first "))
		relaytest.Eventually(t, "the put", func() bool {
			files, _ := os.ReadDir(filepath.Join(r.dir, "blobs", "tmp"))
			return len(files) > 0
		})
		if err := r.Owner().RevokeKey(t.Context(), stolen.ID); err != nil {
			t.Error(err)
		}
		sender.Write([]byte("second"))
	}()
	r.want(r.do("PUT", r.url("first second"), body, "Authorization", "Bearer "+stolen.Secret), "401 unauthorized")
	r.wantListed("a")
}
