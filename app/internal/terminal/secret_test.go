package terminal

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestReadSecret(t *testing.T) {
	file := filepath.Join(t.TempDir(), "secret")
	for content, want := range map[string]string{
		"a b":                                 "a b",
		"a b\nmore\n":                         "a b",
		"\ufeffa b\r\n":                       "a b",
		"\xff\xfea\x00 \x00b\x00\r\x00\n\x00": "a b",
		"a b \r\n":                            "a b", // from echo in cmd.exe
		"\r\n":                                "",
		"caf\xe9":                             "",
		strings.Repeat("x", maxSecretFile+1):  "",
	} {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := ReadSecret(file); got != want || (err != nil) != (want == "") {
			t.Errorf("%.30q: got %q, %v; want %q", content, got, err, want)
		}
	}
}
