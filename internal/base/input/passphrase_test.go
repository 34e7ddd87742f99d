package input

import "testing"

func TestPassphraseWarning(t *testing.T) {
	for text, want := range map[string]bool{"": false, "1": true, "elf Zeichen": true, "пароль  ": true, "1           ": true, "twelve chars": false} {
		if got := PassphraseWarning(text); (got != "") != want {
			t.Errorf("%q: got %q", text, got)
		}
	}
}

func TestCheckPassphrase(t *testing.T) {
	for text, want := range map[string]bool{"": false, "elf Zeichen": false, "1234        ": false, "cafe\u0301 au lai": false, "twelve chars": true} {
		if err := CheckPassphrase(text); (err == nil) != want {
			t.Errorf("%q: got error %v", text, err)
		}
	}
}
