package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

func testGrammar(t testing.TB) *kong.Node {
	t.Helper()
	parser, err := newParser(&commandLine{}, t.Output(), t.Output(), func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	return parser.Model.Node
}

// completion returns the kind and the candidates for a line.
func completion(root *kong.Node, line string) string {
	var out strings.Builder
	printCompletion(&out, root, strings.Split(line, " "))

	var words []string
	for row := range strings.Lines(out.String()) {
		words = append(words, strings.Fields(row)[0])
	}
	return strings.Join(words, " ")
}

func TestCompletion(t *testing.T) {
	root := testGrammar(t)
	for line, want := range map[string]string{
		"st":                        "words status streams",
		"hel":                       "words help",
		"help keys rev":             "words revoke",
		"help sync ":                "words",
		"nonsense ":                 "words",
		"--mini":                    "words --minimized",
		"keys --js":                 "words --json",
		"serve --mini":              "words",
		"serve --no-sh":             "words --no-share",
		"serve --share=":            "words",
		"serve --data ":             "dirs",
		"serve --data=a":            "dirs",
		"keys add a --access ":      "words read write",
		"keys add a --access=w":     "words write",
		"sync --once ":              "dirs",
		"sync --stream ":            "words",
		"sync --stream keys ":       "dirs",
		"sync --stream=a ":          "dirs",
		"sync a --passphrase-file ": "files",
		"sync a --leave-off ":       "files",
		"sync a --bring-back ":      "files",
		"sync a --upload-purged ":   "files",
		"cleanup a --purge ":        "files",
		"takeover ":                 "dirs",
		"restore -- -":              "files",
		"restore a ":                "words",
		"rules apply a b ":          "files",
	} {
		if got := completion(root, line); got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}

func FuzzCompletion(f *testing.F) {
	for _, seed := range []string{"", "-", "help keys ", "sync -- --a=b", "keys add - --access=", "--="} {
		f.Add(seed)
	}

	// The scripts insert candidates without quoting them.
	plain := regexp.MustCompile(`^(files|dirs|words( [a-z0-9-]+)*)$`)
	root := testGrammar(f)
	f.Fuzz(func(t *testing.T, line string) {
		if got := completion(root, line); !plain.MatchString(got) {
			t.Errorf("%q: got %q", line, got)
		}
	})
}
