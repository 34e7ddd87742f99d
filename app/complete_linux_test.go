package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"hearth/internal/testutil/needtest"
)

// Each shell gets the keys in a terminal. Then Ctrl+A puts a command that records the words
// before the completed line.
func TestCompletionInShells(t *testing.T) {
	cases := []struct{ keys, want string }{
		{"rest\t", "restore"},
		{"help keys rev\t", "help|keys|revoke"},
		{"serve --listen [::1]:0 --no-sh\t", "serve|--listen|[::1]:0|--no-share"},
		{"keys add 'my app' --access=w\t", "keys|add|my app|--access=write"},
		{"sync --relay http://a:1 My\tx", "sync|--relay|http://a:1|My Notes/x"},
		{"status --data=My\tx", "status|--data=My Notes/x"},
		{"restore --recovery-file My\\ k\t", "restore|--recovery-file|My key.txt"},
		{"restore --identity My\\ k\t", "restore|--identity|My key.txt"},
		{"history 'My Notes'/\t", "history|My Notes/Küche.md"},
		{"read rec\t", "read|rec"},
	}

	for shell, setup := range map[string]string{
		"bash --norc":      "source scripts/hearth.bash",
		"zsh -f":           "fpath+=($PWD/scripts); autoload compinit; compinit -uD; bindkey -e; setopt no_nomatch",
		"fish --no-config": "source scripts/hearth.fish",
	} {
		name := strings.Fields(shell)[0]
		t.Run(name, func(t *testing.T) {
			needtest.Program(t, name)
			needtest.Program(t, "script")

			keys := setup + "\n"
			var want strings.Builder
			for _, c := range cases {
				keys = fmt.Sprintf("%shearth %s\x01./record \n", keys, c.keys)
				fmt.Fprintf(&want, "hearth|%s\n", c.want)
			}

			got, screen := typeInShell(t, shell, keys+"exit\n")
			if got != want.String() {
				t.Errorf("got:\n%swant:\n%sscreen: %q", got, &want, screen)
			}
		})
	}
}

// typeInShell returns the lines that ./record has written, and the terminal's output.
func typeInShell(t *testing.T, shell, keys string) (recorded, screen string) {
	t.Helper()
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"My Notes/Küche.md": {},
		"My key.txt":        {},
		"record":            {Mode: 0o700, Data: []byte("#!/bin/sh\nIFS='|'; echo \"$*\" >>lines\n")},
	})
	if err == nil {
		err = os.CopyFS(dir+"/scripts", os.DirFS("../assets/completion"))
	}
	if err != nil {
		t.Fatal(err)
	}

	path := filepath.Dir(headlessBinary(t)) + ":" + os.Getenv("PATH")
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()

	cmd := exec.CommandContext(ctx, "script", "--quiet", "--command", shell, os.DevNull)
	cmd.Dir = dir
	cmd.Env = []string{"PATH=" + path, "HOME=" + dir, "HEARTH_DATA=" + dir + "/data", "TERM=dumb", "LANG=C.UTF-8"}
	cmd.Stdin = strings.NewReader(keys)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %q", err, out)
	}

	if _, err := os.Stat(dir + "/data"); err == nil {
		t.Error("completing has created the data folder")
	}
	lines, _ := os.ReadFile(dir + "/lines")
	return string(lines), string(out)
}
