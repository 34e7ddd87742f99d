package relay_test

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"hearth/relay"
	"hearth/relay/protocol"
)

func (r blobRelay) askAbout(blobs ...string) string {
	var ids []string
	for _, data := range blobs {
		ids = append(ids, blobID(data).String())
	}
	return r.do("GET", strings.Replace(r.path, "/streams/", "/checks/", 1)+"?ids="+strings.Join(ids, ","), nil)
}

func (r blobRelay) wantCondition(data string, want protocol.BlobCondition) {
	r.t.Helper()
	var got protocol.BlobCheck
	r.check(cbor.Unmarshal([]byte(r.askAbout(data)[4:]), &got))
	if !slices.Equal(got.Conditions, []protocol.BlobCondition{want}) {
		r.t.Errorf("%s: got %v, want %d", data, got.Conditions, want)
	}
}

func TestBlobCheck(t *testing.T) {
	t.Parallel()
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	for _, data := range []string{"intact", "corrupt", "missing"} {
		r.put(data, "200")
	}
	r.check(os.WriteFile(r.file("corrupt"), []byte("Corrupt"), 0o600))
	r.check(os.Remove(r.file("missing")))

	r.wantCondition("intact", protocol.BlobIntact)
	r.wantCondition("corrupt", protocol.BlobCorrupt)
	r.wantCondition("missing", protocol.BlobMissing)
	r.wantCondition("never stored", protocol.BlobUnknown)
	r.wantListed("intact")

	r.want(r.askAbout(), "400 bad_request")
	r.want(r.askAbout(make([]string, protocol.MaxCheckBlobs)...), "200")
	r.want(r.askAbout(make([]string, protocol.MaxCheckBlobs+1)...), "400 bad_request")

	r.check(os.Rename(filepath.Join(r.dir, "blobs"), filepath.Join(r.dir, "unmounted")))
	r.want(r.askAbout("intact"), "503 busy")
	r.want(r.askAbout("never stored"), "503 busy")
}

func TestBlobCheckInABucket(t *testing.T) {
	t.Parallel()
	r := startBucketRelay(t, "intact", "missing")
	r.s3.Delete(r.key("missing"))
	r.s3.Intercept(func(_ http.ResponseWriter, req *http.Request) bool {
		if req.Method == http.MethodGet && strings.HasSuffix(req.URL.Path, blobID("intact").String()) {
			t.Error("the check has downloaded a blob")
		}
		return false
	})

	r.wantCondition("intact", protocol.BlobIntact)
	r.wantCondition("missing", protocol.BlobMissing)
	r.wantListed("intact")
}
