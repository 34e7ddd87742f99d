package main

import (
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/google/go-cmp/cmp"

	"hearth/app/internal/terminal"
	"hearth/internal/testutil/needtest"
)

func TestGrammarHasOnlyItsCommand(t *testing.T) {
	for _, command := range testGrammar(t).Children {
		parser, err := newParser(grammarFor([]string{command.Name}), io.Discard, io.Discard, nil)
		if err != nil {
			t.Fatal(err)
		}

		built := parser.Model.Children
		if len(built) != 1 || built[0].Name != command.Name {
			t.Errorf("the grammar for %q has %d commands, the first being %q", command.Name, len(built), built[0].Name)
		}
	}
}

func TestShortCommandSkipsWholeGrammar(t *testing.T) {
	whole := testing.AllocsPerRun(1, func() { testGrammar(t) })

	for _, arg := range []string{"version", "--version"} {
		got := testing.AllocsPerRun(1, func() { run([]string{arg}, io.Discard, io.Discard) })
		if got > whole/10 {
			t.Errorf("%s allocates %.0f times, and the whole grammar %.0f times", arg, got, whole)
		}
	}
}

// Each command gives the same help, mistakes and values with its own grammar as with the whole one.
func TestOwnGrammarParsesLikeWhole(t *testing.T) {
	t.Setenv("HEARTH_DATA", t.TempDir())

	endings := [][]string{nil, {"--help"}, {"--minimized"}, {"statsu"}, {"delete", "b", "c", "--json"}}
	short := needtest.Short(t) // each line builds the whole grammar

	var visit func(path []string, node *kong.Node)
	visit = func(path []string, node *kong.Node) {
		for i, child := range node.Children {
			command := slices.Concat(path, []string{child.Name})
			for j, rest := range endings {
				if !needtest.Sampled() || j == i%len(endings) {
					wantSameParse(t, slices.Concat(command, rest))
				}
			}
			if !short {
				visit(command, child)
			}
		}
	}
	visit(nil, testGrammar(t))
}

// Kong reads the variables of all commands in its grammar, not only those of the selected command.
func TestOwnGrammarReadsVariablesLikeWhole(t *testing.T) {
	for _, port := range []string{"8000", "", "none", "tcp://192.0.2.1:80"} {
		for _, command := range []string{"serve", "window", "status", "link", "version"} {
			t.Setenv("HEARTH_PORT", port)
			want := describeParse(t, &commandLine{}, []string{command})

			t.Setenv("HEARTH_PORT", port) // the parser may have unset it
			got := describeParse(t, grammarFor([]string{command}), []string{command})

			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s with the port %q (-whole +own):\n%s", command, port, diff)
			}
		}
	}
}

// These lines need the whole grammar, to list, suggest or complete the commands.
func TestGrammarWithoutCommandIsWhole(t *testing.T) {
	for _, line := range []string{"", "--help", "-h status", "statsu", "Status", "repair", "--data dir status", "-- status", completeCommand + " status"} {
		if _, ok := grammarFor(strings.Fields(line)).(*commandLine); !ok {
			t.Errorf("%q gets a partial grammar", line)
		}
	}
}

func wantSameParse(t *testing.T, args []string) {
	t.Helper()
	want := describeParse(t, &commandLine{}, args)
	got := describeParse(t, grammarFor(args), args)

	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%q (-whole +own):\n%s", args, diff)
	}
}

// describeParse returns what parsing args prints, and the selected command with its values.
func describeParse(t *testing.T, grammar any, args []string) string {
	t.Helper()
	var out strings.Builder
	parser, err := newParser(grammar, &out, &out, func(int) { out.WriteString("exit\n") })
	if err != nil {
		t.Fatal(err)
	}

	command, err := parser.Parse(args)
	if err != nil {
		terminal.PrintError(&out, explainUsage(parser, args, err))
		return out.String()
	}

	values := slices.Clone(command.Selected().Positional)
	for _, flag := range command.Flags() {
		values = append(values, flag.Value)
	}

	fmt.Fprintln(&out, command.Command())
	for _, value := range values {
		fmt.Fprintln(&out, value.Name, reflect.Indirect(value.Target))
	}
	return out.String()
}
