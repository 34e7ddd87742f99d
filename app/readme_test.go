package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/remote"
	"hearth/internal/testutil/needtest"
)

var (
	consoleBlock = regexp.MustCompile("(?s)```console\n(.*?)```")

	// consoleStep matches a command, which a backslash continues, and its output.
	consoleStep = regexp.MustCompile(`(?m)^\$ ((?:.*\\\n)*.*)\n((?:[^$\n].*\n)*)`)
)

func TestReadmeTranscript(t *testing.T) { checkTranscript(t, "../README.md") }

func TestScriptingTranscript(t *testing.T) { checkTranscript(t, "../docs/apps/command-line.md") }

func TestProtocolTranscript(t *testing.T) {
	needtest.Program(t, "curl")
	checkTranscript(t, "../docs/protocol/v1.md")
}

// checkTranscript checks that the commands of a page print what it shows, on a new relay.
func checkTranscript(t *testing.T, path string) {
	t.Parallel()
	needtest.Program(t, "sh")

	data := t.TempDir()
	t.Cleanup(startRelay(t, data))
	replayTranscript(t, path, data, "hearth")
}

// replayTranscript checks a page against the relay that runs on data. program replaces bin/hearth.
func replayTranscript(t *testing.T, path, data, program string) {
	t.Helper()
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var steps [][]string
	for _, block := range consoleBlock.FindAllStringSubmatch(string(page), -1) {
		steps = append(steps, consoleStep.FindAllStringSubmatch(block[1], -1)...)
	}
	if prompts := strings.Count(string(page), "\n$ "); len(steps) != prompts || prompts == 0 {
		t.Fatalf("found %d commands for %d prompts", len(steps), prompts)
	}

	run, err := remote.ReadRunFile(data)
	if err != nil {
		t.Fatal(err)
	}
	local := strings.NewReplacer("http://127.0.0.1:2451", run.URL, "bin/hearth", program)

	for _, step := range steps {
		command := local.Replace(step[1])
		want := regexp.MustCompile(`\A` + strings.ReplaceAll(regexp.QuoteMeta(step[2]), "…", ".*") + `\z`)
		got := typeCommand(t, data, command)

		// A rule runs in the background, so its alert can take a moment.
		deadline := time.Now().Add(apptest.Timeout)
		for command == program+" alerts" && !want.MatchString(got) && time.Now().Before(deadline) {
			got = typeCommand(t, data, command)
		}

		if !want.MatchString(got) {
			t.Fatalf("$ %s\n%s\nThe page shows:\n%s", step[1], got, step[2])
		}
	}
}

// typeCommand runs a shell command at the top of the clone, and returns what a terminal would show.
// The command must fail if, and only if, it prints an error.
func typeCommand(t *testing.T, data, command string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
	cmd.Dir = ".."
	cmd.Env = []string{"PATH=" + binDir + string(filepath.ListSeparator) + os.Getenv("PATH"), "HOME=" + data, "HEARTH_DATA=" + data}

	out, err := cmd.CombinedOutput()
	if (err != nil) != strings.HasPrefix(string(out), "hearth: ") {
		t.Fatalf("$ %s\n%s\n%v", command, out, err)
	}
	return string(out)
}
