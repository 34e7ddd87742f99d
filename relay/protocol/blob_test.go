package protocol_test

import (
	"strings"
	"testing"

	"hearth/relay/protocol"
)

// FuzzBlobPath checks that the parts of a blob's path have only one spelling.
func FuzzBlobPath(f *testing.F) {
	for _, seed := range []string{"", "../x", strings.Repeat("a0", 16), strings.Repeat("a0", 32), strings.Repeat("A0", 32)} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var id protocol.BlobID
		if id.UnmarshalText([]byte(text)) == nil && id.String() != text {
			t.Errorf("%q parses as the blob ID %s", text, id)
		}
		if identity, err := protocol.ParseIdentity(text); err == nil && identity.String() != text {
			t.Errorf("%q parses as the identity %s", text, identity)
		}
	})
}
