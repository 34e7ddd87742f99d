package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// completeCommand is the first argument with which the scripts in assets/completion run the
// program. The typed words follow, up to the cursor, so the last word may be empty.
const completeCommand = "__complete"

// The kinds of completion. The shell lists paths itself, because it knows its own quoting.
const (
	completeWords = "words"
	completeFiles = "files"
	completeDirs  = "dirs"
)

// candidate is a word that the shell may insert.
type candidate struct{ word, help string }

// printCompletion prints the kind of completion, and then a line for each candidate, with a tab
// before its help. For --flag=value, the candidates are values. It reads only the grammar, and
// does not use kong's parser, which decodes the values and rejects an unfinished line.
func printCompletion(out io.Writer, root *kong.Node, words []string) {
	if len(words) == 0 {
		words = []string{""}
	}

	line := partialLine{node: root}
	for _, word := range words[:len(words)-1] {
		line.add(word)
	}

	prefix := words[len(words)-1]
	if name, value, ok := strings.Cut(prefix, "="); ok && line.isFlag(name) {
		line.add(name)
		prefix = value
		if line.pending == nil {
			fmt.Fprintln(out, completeWords)
			return
		}
	}

	kind, candidates := line.complete(prefix)
	fmt.Fprintln(out, kind)
	for _, c := range candidates {
		if strings.HasPrefix(c.word, prefix) {
			fmt.Fprintf(out, "%s\t%s\n", c.word, strings.Join(strings.Fields(c.help), " "))
		}
	}
}

// partialLine is the position in the grammar after some words.
type partialLine struct {
	node       *kong.Node
	pending    *kong.Flag // takes the next word as its value
	arguments  int        // positional arguments so far
	flagsEnded bool       // after "--"
	isHelp     bool       // after "help"
}

func (l *partialLine) isFlag(word string) bool {
	return l.pending == nil && !l.flagsEnded && strings.HasPrefix(word, "-")
}

// add moves past a finished word.
func (l *partialLine) add(word string) {
	switch {
	case l.pending != nil:
		l.pending = nil
	case word == "--":
		l.flagsEnded = true
	case l.isFlag(word) && word != "-":
		l.addFlag(word)
	case word == "help" && l.node.Parent == nil:
		l.isHelp = true
	default:
		l.addArgument(word)
	}
}

func (l *partialLine) addFlag(word string) {
	for _, flag := range l.flags() {
		name := strings.TrimPrefix(word, "--")
		isNamed := name == flag.Name || slices.Contains(flag.Aliases, name)
		if isNamed && !flag.IsBool() {
			l.pending = flag
		}
	}
}

func (l *partialLine) addArgument(word string) {
	for _, child := range l.node.Children {
		if child.Name == word || slices.Contains(child.Aliases, word) {
			l.node = child
			return
		}
	}
	l.arguments++
}

// flags returns the flags of the command, of its parents and of its default subcommand.
func (l *partialLine) flags() []*kong.Flag {
	node := l.node
	if node.DefaultCmd != nil {
		node = node.DefaultCmd
	}
	return slices.Concat(node.AllFlags(false)...)
}

// complete returns what the next word can be. Flags are offered only after a dash.
func (l *partialLine) complete(prefix string) (kind string, candidates []candidate) {
	positional := l.node.Positional
	last := len(positional) - 1

	switch {
	case l.pending != nil:
		return completeValue(l.pending.Value, l.pending.PlaceHolder)
	case l.isFlag(prefix):
		return completeWords, l.flagCandidates()
	case l.isHelp || last < 0:
		return completeWords, l.commandCandidates()
	case l.arguments <= last || positional[last].IsCumulative():
		value := positional[min(l.arguments, last)]
		return completeValue(value, value.Name)
	default:
		return completeWords, nil
	}
}

func (l *partialLine) flagCandidates() []candidate {
	var candidates []candidate
	for _, flag := range l.flags() {
		if flag.Hidden {
			continue
		}
		candidates = append(candidates, candidate{"--" + flag.Name, flag.Help})
		if flag.Tag.Negatable != "" {
			candidates = append(candidates, candidate{"--no-" + flag.Name, "The opposite of --" + flag.Name + "."})
		}
	}
	return candidates
}

func (l *partialLine) commandCandidates() []candidate {
	if l.arguments > 0 {
		return nil
	}

	var candidates []candidate
	for _, child := range l.node.Children {
		candidates = append(candidates, candidate{child.Name, child.Help})
	}
	if l.node.Parent == nil && !l.isHelp {
		candidates = append(candidates, candidate{"help", "Show the help of a command."})
	}
	return candidates
}

// completeValue completes a flag's value or an argument, which the help calls placeholder.
func completeValue(value *kong.Value, placeholder string) (kind string, candidates []candidate) {
	switch {
	case strings.EqualFold(placeholder, "dir"), placeholder == "place":
		return completeDirs, nil
	case value.Tag.Type == "path", placeholder == "PATH":
		return completeFiles, nil
	}

	for _, word := range value.EnumSlice() {
		if word != "" {
			candidates = append(candidates, candidate{word: word})
		}
	}
	return completeWords, candidates
}
