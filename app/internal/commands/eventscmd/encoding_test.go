package eventscmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

// Piped events and schema files give the same JSON, or the same error.
func TestSavedFiles(t *testing.T) {
	const object = `{"type":"object","title":"Tür 😀"}`
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(object + "\r\n")
	for saved, want := range map[string]string{
		"\ufeff" + object:          object,
		utf16:                      object,
		"{\"title\":\"T\xfcr\"}\n": "save it as UTF-8",
		"\n{\"type\":\"a\",\n}":    "remove the comma",
		`{"type":"C:\Users"}`:      "double each backslash",
		`{"type":"a`:               "closing quote or bracket is missing",
	} {
		path := filepath.Join(t.TempDir(), "schema.json")
		os.WriteFile(path, []byte(saved), 0o600)
		got, err := readSchema(path)
		if err != nil {
			got = []byte(err.Error())
		}
		if !strings.Contains(string(got), want) {
			t.Errorf("schema %q: got %s, want %s", saved, got, want)
		}
		if v := <-readInput(t.Context(), strings.NewReader(saved)).values; v.err != nil {
			got = []byte(v.err.Error())
		} else {
			got = v.events[0].json
		}
		if !strings.Contains(string(got), want) {
			t.Errorf("event %q: got %s, want %s", saved, got, want)
		}
	}
}
