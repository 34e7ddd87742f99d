package main

import (
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func helpPage(t *testing.T, args ...string) string {
	t.Helper()
	var out, errs strings.Builder
	if code := run(args, &out, &errs); code != exitOK || errs.Len() > 0 {
		t.Fatalf("%q: exit code %d, %s", args, code, &errs)
	}
	return out.String()
}

func TestFirstHelpPageIsShort(t *testing.T) {
	page := helpPage(t, "help")
	if n := strings.Count(page, "\n"); n > 60 {
		t.Errorf("the page has %d lines, want at most 60", n)
	}
	for line := range strings.SplitSeq(page, "\n") {
		if len(line) > 80 {
			t.Errorf("%q is wider than 80 columns", line)
		}
	}
}

// Each command is on the page of its parent, and has a page of its own.
func TestHelpReachesEveryCommand(t *testing.T) {
	var visit func(path []string, grammar reflect.Type)
	visit = func(path []string, grammar reflect.Type) {
		page := helpPage(t, append([]string{"help"}, path...)...)
		if want := strings.Join(append([]string{"Usage: hearth"}, path...), " "); !strings.HasPrefix(page, want) {
			t.Errorf("the page of %q starts with %.40q", path, page)
		}

		for field := range grammar.Fields() {
			_, isCommand := field.Tag.Lookup("cmd")
			_, hidden := field.Tag.Lookup("hidden")
			if !isCommand || hidden {
				continue
			}

			name := field.Tag.Get("name")
			if name == "" {
				name = strings.ReplaceAll(strings.ToLower(field.Name), "deadletters", "dead-letters")
			}
			child := slices.Concat(path, []string{name})
			if !strings.Contains(page, "\n  "+strings.Join(child, " ")+" ") {
				t.Errorf("the page of %q lacks %q", path, child)
			}
			visit(child, field.Type)
		}
	}
	visit(nil, reflect.TypeFor[commandLine]())
}

func TestRecoveryFileAlias(t *testing.T) {
	for _, command := range [][]string{{"restore"}, {"sync", "dir"}, {"verify", "--repair"}} {
		parser, err := newParser(&commandLine{}, io.Discard, io.Discard, nil)
		if err != nil {
			t.Fatal(err)
		}
		ctx, err := parser.Parse(append(command, "--identity", "key.txt"))
		if err != nil {
			t.Fatal(err)
		}
		if got := ctx.Selected().Target.FieldByName("RecoveryFile").String(); !strings.HasSuffix(got, "key.txt") {
			t.Errorf("%s: the recovery file is %q", command, got)
		}
	}
}
