package config

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"hearth/relay/datafolder"
)

// parseWith parses args as the flags of a relay, with one variable set.
func parseWith(t *testing.T, name, value string, args ...string) error {
	t.Helper()
	t.Setenv(name, value)
	defer unsetenv(name)

	options := append(ParserOptions(io.Discard), kong.Writers(io.Discard, io.Discard), kong.Exit(func(int) {}), kong.Vars{"port": "", "folder": ""})
	_, err := kong.Must(new(RelayFlags), options...).Parse(args)
	return err
}

func TestEveryVariableRefusesQuotesAndCR(t *testing.T) {
	names := []string{"HEARTH_LOCAL_USERS", "HEARTH_KEYRING", "HEARTH_RUN"}
	parser := kong.Must(new(RelayFlags), append(ParserOptions(io.Discard), kong.Vars{"port": "", "folder": ""})...)
	for _, flag := range parser.Model.Flags {
		names = append(names, flag.Envs...)
	}

	for _, name := range names {
		for value, want := range map[string]string{`"1"`: " has quotes", `'1'`: " has quotes", `""`: " has quotes", "1\r": " ends in a carriage return"} {
			err := parseWith(t, name, value)
			if !strings.HasPrefix(fmt.Sprint(err), name+want) {
				t.Errorf("%s=%q: got %v, want %q", name, value, err, want)
			}
		}
	}
}

func TestVariableSyntax(t *testing.T) {
	for _, test := range []struct{ name, value, args, want string }{
		{"HEARTH_DATA", "$HOME/hearth", "", "starts with `$HOME`"},
		{"HEARTH_TLS_CERT", "${HOME}/cert.pem", "", "starts with `${HOME}`"},
		{"HEARTH_TLS_KEY", `%APPDATA%\key.pem`, "", "starts with `%APPDATA%`"},
		{"HEARTH_HOSTS", `"nas.lan", "nas"`, "", "has quotes"},
		{"HEARTH_NAME", ` "Attic" `, "", "has quotes"},
		{"HEARTH_DATA", "/srv/$HOME/it's", "", "<nil>"},
		{"HEARTH_DATA", "$1", "", "<nil>"},
		{"HEARTH_NAME", "$HOME", "", "<nil>"},
		{"HEARTH_NAME", `"Attic" and "Cellar"`, "", "<nil>"},
		{"HEARTH_DATA", `"a"`, "--data=b", "<nil>"},
		{"HEARTH_KEYRING", `"off"`, "--help", "<nil>"},
		{"HEARTH_OF_A_SCRIPT", `"a"`, "", "<nil>"},
	} {
		err := parseWith(t, test.name, test.value, strings.Fields(test.args)...)
		if !strings.Contains(fmt.Sprint(err), test.want) {
			t.Errorf("%s=%s %s: got %v, want %q", test.name, test.value, test.args, err, test.want)
		}
	}
}

func TestWindowGetsTheRefusalAfterParsing(t *testing.T) {
	t.Setenv(dataVariable, `"data"`)
	var grammar struct {
		Window RelayFlags `cmd:"" default:"withargs"`
	}
	command, err := kong.Must(&grammar, append(ParserOptions(io.Discard), kong.Vars{"port": "", "folder": ""})...).Parse(nil)
	if err != nil {
		t.Fatal(err)
	}

	if _, err := grammar.Window.Settings(command); !strings.Contains(fmt.Sprint(err), "has quotes") {
		t.Errorf("got %v, want a refusal of the quotes", err)
	}
}

func TestLiteralDataFolderIsNamed(t *testing.T) {
	const literal, advice = "$HOME", "move that folder"
	t.Chdir(t.TempDir())
	if err := parseWith(t, dataVariable, literal); err == nil || strings.Contains(err.Error(), advice) {
		t.Errorf("without the folder: got %v", err)
	}

	if err := os.Mkdir(literal, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(literal, datafolder.DatabaseFile), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := parseWith(t, dataVariable, literal); !strings.Contains(fmt.Sprint(err), advice) {
		t.Errorf("with the folder: got %v, want %q", err, advice)
	}
}
