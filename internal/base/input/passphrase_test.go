package input

import "testing"

func TestPassphraseWarning(t *testing.T) {
	for text, want := range map[string]bool{"": false, "1": true, "elf Zeichen": true, "пароль  ": true, "1           ": true, "twelve chars": false} {
		if got := PassphraseWarning(text); (got != "") != want {
			t.Errorf("%q: got %q", text, got)
		}
	}
}
