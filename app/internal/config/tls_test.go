package config

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/alecthomas/kong"
)

func TestRelativeFlagsSurviveChdir(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	root := t.TempDir()
	start := filepath.Join(root, "start")
	check(os.MkdirAll(filepath.Join(start, "data"), 0o700))
	check(os.WriteFile(filepath.Join(start, "cert.pem"), nil, 0o600))
	check(os.WriteFile(filepath.Join(root, "key.pem"), nil, 0o600))
	if runtime.GOOS != "windows" { // ".." is the parent of the link's target
		link := filepath.Join(t.TempDir(), "link")
		check(os.Symlink(start, link))
		start = link
	}
	t.Chdir(start)
	t.Setenv("HEARTH_TLS_KEY", "../key.pem")

	var flags RelayFlags
	parser := kong.Must(&flags, append(ParserOptions(io.Discard), kong.Vars{"port": "", "folder": ""})...)
	command, err := parser.Parse([]string{"--data", "data", "--tls-cert", "cert.pem"})
	check(err)
	s, err := flags.Settings(command)
	check(err)

	t.Chdir(t.TempDir())
	cert, key := s.TLSFiles()
	for _, path := range []string{cert, key, s.Folder.Value} {
		if _, err := os.Stat(path); err != nil {
			t.Error(err)
		}
	}
}
