package eventscmd

import (
	"strings"
	"testing"
)

func TestEscapingWriterKeepsSplitCharacters(t *testing.T) {
	var out strings.Builder
	w := &escapingWriter{out: &out}
	for _, c := range []byte("\uFEFFü\x1b[2J\r\n\u009b\rb\n") {
		w.Write([]byte{c})
	}
	if want := "ü\\u001b[2J\n\\u009b\\rb\n"; out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}
