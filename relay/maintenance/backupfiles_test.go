package maintenance

import (
	"strings"
	"testing"
)

func TestWithoutSecretsInAnyEncoding(t *testing.T) {
	const legacy = "{\"automations\":{\"secrets\":{\"k\":\"abcd\"}},\"name\":\"T\xfcr\"}"
	utf16 := "\xff\xfe" + strings.Join(strings.Split(legacy, ""), "\x00") + "\x00"
	got := strings.Join(strings.Fields(string(withoutSecrets([]byte(utf16)))), "")
	if want := `{"automations":{},"name":"Tür"}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	for _, settings := range []string{legacy, utf16[2:]} {
		if got := withoutSecrets([]byte(settings)); got != nil {
			t.Errorf("%q: got %q, want no settings", settings, got)
		}
	}
}
