package maintenance_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/data/appstate"
	"hearth/relay/datafolder"
	"hearth/relay/maintenance"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Version 0.11 wrote both files.
func TestStoredStreamsKeepTheirKeys(t *testing.T) {
	photos := store.Ref{Space: "family", Name: "photos"}

	adopted, err := maintenance.ReadAdopted("testdata")
	if err != nil {
		t.Fatal(err)
	}
	want := []maintenance.AdoptedBlobs{{Ref: photos, Dir: "0123456789abcdef0123456789abcdef", Bytes: 11, IDs: []protocol.BlobID{{1}, {2}}}}
	if diff := cmp.Diff(want, adopted); diff != "" {
		t.Errorf("adopted blobs (-want +got):\n%s", diff)
	}

	suspects := appstate.ReadOptional[[]store.Ref]("testdata", datafolder.SuspectsFile, nil)
	if diff := cmp.Diff([]store.Ref{photos, {}}, suspects); diff != "" {
		t.Errorf("corrupt streams (-want +got):\n%s", diff)
	}
}
