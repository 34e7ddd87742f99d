package main

import (
	"os"
	"strings"
	"testing"
)

func TestErrorOnOneSystem(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"go.mod":       "module sample\n\ngo 1.27\n",
		"a.go":         "package sample\n\nvar N int = size()\n",
		"a_linux.go":   "package sample\n\nfunc size() int { return 1 }\n",
		"a_windows.go": "package sample\n\nimport \"math/bits\"\n\nfunc size() int { return bits.Reverse8(1) }\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	if err := run("linux", false, []string{"."}); err != nil {
		t.Errorf("linux: %v", err)
	}
	if err := run("windows", false, []string{"."}); err == nil || !strings.Contains(err.Error(), "a_windows.go:5") {
		t.Errorf("windows: got %v, want an error in a_windows.go:5", err)
	}
}

func TestCgo(t *testing.T) {
	const header = "package sample\n\nimport \"C\"\n\nconst A, B int = C.A, C.B\n\n"
	t.Chdir(t.TempDir())
	write := func(name, text string) {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("go.mod", "module sample\n\ngo 1.27\n")

	for code, want := range map[string]string{
		"var M = map[int]int{A: 1, B: 2}":    "",
		"var M = map[int]int{A: 1, B: true}": "cannot use true",
		"var M = map[int]int{1: 1, 1: 2}":    "duplicate key 1",
		"func F() string { return A }":       "cannot use A",
		"func F() { C.f(); missing() }":      "undefined: missing",
	} {
		write("a_darwin.go", header+code)
		var got string
		if err := run("darwin", true, []string{"."}); err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", code, got, want)
		}
	}
}
