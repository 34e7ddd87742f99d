package relay_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"hearth/relay"
	"hearth/relay/protocol"
)

func TestBlobCheck(t *testing.T) {
	t.Parallel()
	r := startBlobRelay(t, t.TempDir(), relay.Options{})
	for _, data := range []string{"intact", "corrupt", "missing"} {
		r.put(data, "200")
	}
	r.check(os.WriteFile(r.file("corrupt"), []byte("Corrupt"), 0o600))
	r.check(os.Remove(r.file("missing")))

	ask := func(blobs ...string) string {
		var ids []string
		for _, data := range blobs {
			ids = append(ids, blobID(data).String())
		}
		return r.do("GET", strings.Replace(r.path, "/streams/", "/checks/", 1)+"?ids="+strings.Join(ids, ","), nil)
	}

	for data, want := range map[string]protocol.BlobCondition{
		"intact": protocol.BlobIntact, "corrupt": protocol.BlobCorrupt, "missing": protocol.BlobMissing, "never stored": protocol.BlobUnknown,
	} {
		var got protocol.BlobCheck
		r.check(cbor.Unmarshal([]byte(ask(data)[4:]), &got))
		if !slices.Equal(got.Conditions, []protocol.BlobCondition{want}) {
			t.Errorf("%s: got %v, want %d", data, got.Conditions, want)
		}
	}
	r.wantListed("intact")

	r.want(ask(), "400 bad_request")
	r.want(ask(make([]string, protocol.MaxCheckBlobs)...), "200")
	r.want(ask(make([]string, protocol.MaxCheckBlobs+1)...), "400 bad_request")

	r.check(os.Rename(filepath.Join(r.dir, "blobs"), filepath.Join(r.dir, "unmounted")))
	r.want(ask("intact"), "503 busy")
	r.want(ask("never stored"), "503 busy")
}
