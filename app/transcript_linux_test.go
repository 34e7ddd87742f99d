package main

import (
	"regexp"
	"strings"
	"testing"
)

// A transcript is the console blocks of a page. Comments, which readers do not see, direct its replay:
//
//	<!-- replay: skip, because REASON -->      leave out the next block
//	<!-- replay: save FILE -->                 write the next block to a file
//	<!-- replay: stop relay -->
//	<!-- replay: start relay -->
//	<!-- replay: damage STREAM POSITION -->    flip a bit of an entry while the relay is stopped
//	<!-- replay: COMMANDS -->                  run a shell script, such as one that creates sample files
var (
	pagePart = regexp.MustCompile("(?ms)^ *<!-- replay:\\s(.*?)\\s-->$|^( *)```(\\w*)\n(.*?\n) *```$")

	// prompted matches a command, which a backslash continues.
	prompted = regexp.MustCompile(`(?m)^\$ ((?:.*\\\n)*.*)\n`)

	// question matches a prompt with the answer that the page shows.
	question = regexp.MustCompile(`(?m)(\[y/N\] |type its name: )(.*)\n|^.*[Pp]assphrase:$`)

	// varying matches what differs between runs: dates, times, sizes, durations, IDs and keys.
	varying = regexp.MustCompile(`\d{4}-\d\d-\d\d([ T]\d\d:\d\d(:\d\d)?)?|since (\d{4}-\d\d-\d\d )?\d\d:\d\d|\d{8}T\d{6}(\.\d+)?Z|` +
		`\b[\d.]+ [kMGT]?B\b|\b[\d.]+m?s\b|[0-9a-f]{8,}|age1\w+`)

	padding  = regexp.MustCompile(` {2,}`)
	trailing = regexp.MustCompile(` +\n`)
)

// step is a command with its output, a file with its content, or a hidden directive.
type step struct {
	command, file, directive string
	text                     string
}

// parseTranscript returns the steps of a page in their order.
func parseTranscript(page string) (steps []step) {
	var before string // the directive that precedes a block
	for _, match := range pagePart.FindAllStringSubmatch(page, -1) {
		directive, indent, language := match[1], match[2], match[3]
		block := strings.ReplaceAll("\n"+match[4], "\n"+indent, "\n")[1:]
		file, isSaved := strings.CutPrefix(before, "save ")

		switch {
		case strings.HasPrefix(directive, "skip, because "), strings.HasPrefix(directive, "save "):
		case directive != "":
			steps = append(steps, step{directive: directive})
		case isSaved:
			steps = append(steps, step{file: file, text: block})
		case language == "console" && !strings.HasPrefix(before, "skip, because "):
			outputs := prompted.Split(block, -1)[1:]
			for i, command := range prompted.FindAllStringSubmatch(block, -1) {
				steps = append(steps, step{command: command[1], text: outputs[i]})
			}
		}
		before = directive
	}
	return steps
}

// splitAnswers separates what the reader types from what the command prints.
func splitAnswers(shown string) (typed, printed string) {
	printed = question.ReplaceAllStringFunc(shown, func(line string) string {
		match := question.FindStringSubmatch(line)
		if match[1] == "" {
			typed += "maple otter lantern brick\n"
			return line
		}
		typed += match[2] + "\n"
		return match[1]
	})
	return typed, printed
}

// matchesOutput reports whether a command has printed what a page shows. In the page, "…" stands
// for any text, a line with only "…" for any lines, and "desktop" for the name of this computer.
func matchesOutput(shown, got string) bool {
	normalize := func(text string) string {
		text = varying.ReplaceAllString(text, "#")
		text = padding.ReplaceAllString(text, "  ")
		return trailing.ReplaceAllString(text, "\n")
	}

	pattern := regexp.QuoteMeta(normalize(shown))
	pattern = regexp.MustCompile(`(?m)(^|N\\\] |name: )…\n`).ReplaceAllString(pattern, `$1(?:.*\n)*`)
	pattern = strings.NewReplacer("…", ".*", "desktop", `\S+`).Replace(pattern)
	return regexp.MustCompile(`\A` + pattern + `\z`).MatchString(normalize(got))
}

func TestMatchesOutput(t *testing.T) {
	for _, test := range []struct {
		shown, got string
		want       bool
	}{
		{"1  2026-12-28 09:21:23  desktop  5 B\n", "1  2027-01-01 10:00:00  pi   1.2 kB\n", true},
		{"a\n…\nd\n", "a\nb\nc\nd\n", true},
		{"Sure? [y/N] …\nd\n", "Sure? [y/N] b\nc\nd\n", true},
		{"a …\n", "a b\nc\n", false},
		{"2 files\n", "3 files\n", false},
		{"a\n", "a\nwarning\n", false},
	} {
		if matchesOutput(test.shown, test.got) != test.want {
			t.Errorf("%q and %q: want %v", test.shown, test.got, test.want)
		}
	}
}
