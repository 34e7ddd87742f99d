package maintenance

import (
	"strings"
	"testing"
)

func TestWithoutSecretsInAnyEncoding(t *testing.T) {
	const legacy = "{\"automations\":{\"secrets\":{\"k\":\"abcd\"}},\"name\":\"T\xfcr\"}"
	utf16 := "\xff\xfe" + strings.Join(strings.Split(legacy, ""), "\x00") + "\x00"
	for _, settings := range []string{legacy, utf16} {
		got := strings.Join(strings.Fields(string(withoutSecrets([]byte(settings)))), "")
		if want := `{"automations":{},"name":"Tür"}`; got != want {
			t.Errorf("%q: got %s, want %s", settings, got, want)
		}
	}
}
