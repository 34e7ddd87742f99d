package format

import (
	"testing"

	"hearth/relay/store"
)

func TestPlain(t *testing.T) {
	const malformed = "sqlite: step: database disk image is malformed"
	stream := &store.CorruptError{Name: "notes", Seq: 7, Reason: malformed}
	for _, test := range []struct{ text, want string }{
		{"cannot read: " + stream.Error(), `cannot read: stream "notes" is corrupt at position 7`},
		{"Cause: listing streams: " + malformed + ". Check the disk.", "Cause: listing streams: the database is corrupt. Check the disk."},
		{"Not known: " + malformed + "; stop the relay and run hearth verify --repair.", "Not known: the database is corrupt."},
		{"connection refused", "connection refused"},
	} {
		if got := Plain(test.text); got != test.want {
			t.Errorf("Plain(%q) = %q, want %q", test.text, got, test.want)
		}
	}
}
