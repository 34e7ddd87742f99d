package main

import (
	"os"
	"strings"
	"testing"
)

func TestErrorOnOneSystem(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"go.mod":       "module sample\n\ngo 1.26\n",
		"a.go":         "package sample\n\nvar N int = size()\n",
		"a_linux.go":   "package sample\n\nfunc size() int { return 1 }\n",
		"a_windows.go": "package sample\n\nimport \"math/bits\"\n\nfunc size() int { return bits.Reverse8(1) }\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	if err := run("linux", []string{"."}); err != nil {
		t.Errorf("linux: %v", err)
	}
	if err := run("windows", []string{"."}); err == nil || !strings.Contains(err.Error(), "a_windows.go:5") {
		t.Errorf("windows: got %v, want an error in a_windows.go:5", err)
	}
}
