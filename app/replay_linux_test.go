package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/internal/testutil/mounttest"
	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/rottest"
	"hearth/internal/testutil/ttytest"
)

var (
	// inspection matches a command that changes nothing, and shows what the relay does in the background.
	inspection = regexp.MustCompile(`^\S*hearth (alerts|status|runs|runs list|jobs|channels|rules explain .*)$`)

	errorLine = regexp.MustCompile(`(?m)(^|\] |: )hearth: `)

	// syncWarning matches the start of a line that looks like an error, but after which a sync succeeds.
	syncWarning = regexp.MustCompile(`hearth: (skipped|conflict:|the folder was replaced)`)
)

// The commands of each page print what the page shows, on a new relay.
func TestTranscripts(t *testing.T) {
	t.Parallel()
	needtest.Program(t, "curl")

	top, _ := filepath.Glob("../docs/*.md")
	topics, _ := filepath.Glob("../docs/*/*.md")
	for _, path := range slices.Concat([]string{"../README.md"}, top, topics) {
		page := readText(t, path)
		if len(parseTranscript(page)) == 0 {
			continue
		}
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Parallel()
			r := newReplay(t, "hearth")
			r.startRelay()
			r.follow(page)
		})
	}
}

// replay is the computer of a reader. Its home folder appears as /home/me, and another disk as /mnt and /media.
type replay struct {
	t                *testing.T
	program          string // replaces bin/hearth
	home, data, disk string
	relay            *exec.Cmd
}

func newReplay(t *testing.T, program string) *replay {
	t.Helper()
	r := &replay{t: t, program: program, home: t.TempDir(), disk: mounttest.OtherDisk(t)}
	r.data = r.home + "/.local/share/hearth"

	docs, err := filepath.Abs("../docs")
	r.check(errors.Join(err, os.Symlink(docs, r.home+"/docs")))
	return r
}

func (r *replay) check(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *replay) startRelay() {
	r.relay = exec.CommandContext(r.t.Context(), headlessBinary(r.t), "serve", "--data", r.data, "--listen", "127.0.0.1:0")
	r.relay.Env = r.environment()
	r.check(r.relay.Start())

	relay := r.relay
	r.t.Cleanup(func() { _ = relay.Wait() }) // the context has killed it
	apptest.Eventually(r.t, "the relay runs", func() bool {
		run, err := attach.ReadRunFile(r.data)
		return err == nil && run != nil && run.PID == relay.Process.Pid
	})
}

func (r *replay) environment() []string {
	return []string{"PATH=" + binDir + ":" + os.Getenv("PATH"), "HOME=" + r.home, "HEARTH_DATA=" + r.data, "HEARTH_KEYRING=off"}
}

func (r *replay) follow(page string) {
	r.t.Helper()
	for _, s := range parseTranscript(page) {
		switch {
		case s.command != "":
			r.compare(s.command, s.text)
		case s.file != "":
			r.check(os.WriteFile(filepath.Join(r.home, s.file), []byte(s.text), 0o600))
		default:
			r.direct(s.directive)
		}
	}
}

func (r *replay) direct(directive string) {
	r.t.Helper()
	switch {
	case directive == "start relay":
		r.startRelay()
	case directive == "stop relay":
		stopGracefully(r.t, r.relay)
	case strings.HasPrefix(directive, "damage "):
		var stream string
		var position int
		_, err := fmt.Sscanf(directive, "damage %s %d", &stream, &position)
		r.check(err)
		r.check(rottest.FlipSegment(r.data+"/hearth.db", stream, position))
	default:
		if out, err := r.run("set -e; exec </dev/null\n"+directive, ""); err != nil {
			r.t.Fatalf("%s\n%s\n%v", directive, out, err)
		}
	}
}

// compare runs a command, which must fail if, and only if, it prints an error.
func (r *replay) compare(command, shown string) {
	r.t.Helper()
	typed, want := splitAnswers(shown)
	got, err := r.run(command, typed)

	deadline := time.Now().Add(apptest.Timeout)
	for inspection.MatchString(command) && !matchesOutput(want, got) && time.Now().Before(deadline) {
		got, err = r.run(command, typed)
	}

	printsError := errorLine.MatchString(syncWarning.ReplaceAllString(got, ""))
	if !matchesOutput(want, got) || (err != nil) != printsError {
		r.t.Fatalf("$ %s\n%s\nResult: %v. The page shows:\n%s", command, got, err, shown)
	}
}

// run runs a shell command in the home folder, with a terminal on which typed is already waiting.
func (r *replay) run(command, typed string) (string, error) {
	r.t.Helper()
	const defaultURL = "http://127.0.0.1:2451"
	url := defaultURL
	if run, err := attach.ReadRunFile(r.data); err == nil && run != nil {
		url = run.URL
	}
	actual := strings.NewReplacer(defaultURL, url, "bin/hearth", r.program, "/home/me", r.home, "/mnt", r.disk+"/mnt", "/media", r.disk+"/media")
	shown := strings.NewReplacer(url, defaultURL, r.home, "/home/me", r.disk, "")

	keyboard, terminal := ttytest.Open(r.t)
	defer keyboard.Close()
	defer terminal.Close()
	_, err := keyboard.WriteString(typed + "\x04") // Ctrl+D answers a question that the page omits
	r.check(err)

	cmd := exec.CommandContext(r.t.Context(), "sh", "-c", actual.Replace(command))
	cmd.Dir = r.home
	cmd.Stdin = terminal
	cmd.Env = r.environment()
	out, err := cmd.CombinedOutput()
	return shown.Replace(string(out)), err
}
