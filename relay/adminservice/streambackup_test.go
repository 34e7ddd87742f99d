package adminservice

import (
	"testing"
	"time"

	"hearth/relay/backup"
	"hearth/relay/store"
)

func TestDoubtfulBackupHasNoKnownHead(t *testing.T) {
	var stream store.Stream
	stream.Head = 1
	stream.CreatedAt = time.Unix(2, 0)

	for name, spoil := range map[string]func(*backup.State){
		"sound":       func(*backup.State) {},
		"unavailable": func(s *backup.State) { s.Unlisted = errNoAnswer },
		"lost copies": func(s *backup.State) { s.Loss = "files" },
		"lost blobs":  func(s *backup.State) { s.Kept[0].LostBlobs = 1 },
		"at risk":     func(s *backup.State) { s.Kept[0].Risk = "expiry" },
		"omitted":     func(s *backup.State) { s.Kept[0].Lacking = []backup.Lacking{backup.Lacking(stream.Ref)} },
		"earlier key": func(s *backup.State) { s.Kept[0] = backup.Kept{Encrypted: true, Recipient: "earlier"} },
		"no position": func(s *backup.State) { s.Kept[0].Made = time.Unix(3, 0) },
	} {
		s := backup.State{Listed: true, Kept: []backup.Kept{{Made: time.Unix(1, 0)}}}
		spoil(&s)
		if head, known := backedUpHead(s, stream); head != 0 || known != (name == "sound") {
			t.Errorf("%s: got %d, %t", name, head, known)
		}
	}
}
