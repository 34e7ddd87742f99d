package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/needtest"
)

// readerHome is a relay, and the working directory of the scripts that read from it.
type readerHome struct {
	t         *testing.T
	dir, data string
	killRelay func()
}

func newReaderHome(t *testing.T) *readerHome {
	t.Helper()
	needtest.Program(t, "sh")

	h := &readerHome{t: t, dir: t.TempDir(), data: t.TempDir()}
	h.killRelay = startRelay(t, h.data)
	t.Cleanup(func() { h.killRelay() })
	return h
}

func (h *readerHome) command(script string) *exec.Cmd {
	cmd := exec.CommandContext(h.t.Context(), "sh", "-c", script)
	cmd.Dir = h.dir
	cmd.Env = []string{"PATH=" + binDir + ":" + os.Getenv("PATH"), "HOME=" + h.dir, "HEARTH_DATA=" + h.data, "HEARTH_KEYRING=off"}
	return cmd
}

// run checks the exit code of a script, which is -1 after a signal, and returns its output.
func (h *readerHome) run(code int, script string) string {
	h.t.Helper()
	cmd := h.command(script)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code {
		h.t.Fatalf("%s: %v, want exit code %d\n%.1000s", script, err, code, out)
	}
	return string(out)
}

// pause starts a command and reads 1,500 lines, after which the pipe fills. finish reads the rest.
func (h *readerHome) pause(command string) (cmd *exec.Cmd, finish func() (out, errs string)) {
	h.t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(func() { r.Close() })

	var out, errs strings.Builder
	cmd = h.command("exec " + command)
	cmd.Stdout = w
	cmd.Stderr = &errs
	err = cmd.Start()
	w.Close()
	if err != nil {
		h.t.Fatal(err)
	}

	lines := bufio.NewScanner(io.TeeReader(r, &out))
	for range 1500 {
		lines.Scan()
	}
	return cmd, func() (string, string) {
		io.Copy(&out, r)
		cmd.Wait()
		return out.String(), errs.String()
	}
}

// appendLong appends 3,000 entries, of which a pipe holds less than a page.
const appendLong = "printf '%0400d\\n' $(seq 3000) | hearth append notes -"

// manualScript returns the first script in the manual that uses a flag.
func manualScript(t *testing.T, flag string) string {
	t.Helper()
	page, err := os.ReadFile(filepath.Join("..", "docs", "apps", "command-line.md"))
	if err != nil {
		t.Fatal(err)
	}

	script := regexp.MustCompile("#!/bin/sh\n[^`]*" + flag + "[^`]*").FindString(string(page))
	if script == "" {
		t.Fatalf("the manual has no script with %s", flag)
	}
	return script
}

// The manual's job sees every entry, or stops and says why.
func TestResumingJob(t *testing.T) {
	t.Parallel()
	job := manualScript(t, "--cursor-file")

	h := newReaderHome(t)
	head := 0
	add := func(n int) {
		h.run(0, fmt.Sprintf("seq %d %d | hearth append todo -", head+1, head+n))
		head += n
	}
	wantAll := func() {
		t.Helper()
		h.run(0, job)
		h.run(0, fmt.Sprintf("seq %d >want; sort -nu todo.txt | cmp - want", head))
	}
	wantStop := func(reason string) {
		t.Helper()
		before := h.run(0, "cat todo.cursor todo.txt")
		if out := h.run(1, job); !strings.Contains(out, reason) {
			t.Errorf("got %q, want %q", out, reason)
		}
		if h.run(0, "cat todo.cursor todo.txt") != before {
			t.Errorf("%s: the job has changed its files", reason)
		}
	}

	lines := strings.SplitAfter(job, "\n")
	for i := range lines {
		add(2)
		h.run(-1, strings.Join(slices.Insert(slices.Clone(lines), i, "kill -KILL $$\n"), ""))
		wantAll()
	}

	add(5000)
	h.run(1, "ulimit -f 16\n"+job) // the output fails after the first page
	wantAll()

	add(2)
	h.killRelay()
	wantStop("no relay is running")
	h.killRelay = startRelay(t, h.data)
	wantAll()

	h.run(0, "hearth backup")
	add(2)
	wantAll()
	h.killRelay()
	h.run(0, `hearth restore "$HEARTH_DATA"/backups/*.backup --force`)
	h.killRelay = startRelay(t, h.data)
	for _, reason := range []string{"it now ends before", "it differs", "only copy", "delete the cursor file"} {
		add(1)
		wantStop(reason)
	}

	h.run(0, "rm todo.cursor")
	wantAll()
}

// slowWorker replaces the work in the manual's job. It stalls at entry N while the file hold.N exists.
const slowWorker = `while read -r n; do
	while [ -e "hold.$n" ]; do : >"stalled.$n"; sleep 0.01; done
	echo "$n" >>todo.txt
done <"$work/entries"`

// The manual's live job skips nothing, although it is stopped with a backlog.
func TestLiveJob(t *testing.T) {
	t.Parallel()
	live := manualScript(t, "--follow")
	job := regexp.MustCompile("(?m)^.*# replace this line.*$").ReplaceAllLiteralString(manualScript(t, "--cursor-file"), slowWorker)

	h := newReaderHome(t)
	if err := os.WriteFile(filepath.Join(h.dir, "todo.sh"), []byte(job), 0o600); err != nil {
		t.Fatal(err)
	}

	start := func() (stop func(syscall.Signal)) {
		cmd := h.command(live)
		cmd.Stderr = t.Output()
		cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}

		var once sync.Once
		stop = func(signal syscall.Signal) {
			once.Do(func() {
				syscall.Kill(-cmd.Process.Pid, signal)
				cmd.Wait()
			})
		}
		t.Cleanup(func() { stop(syscall.SIGKILL) })
		return stop
	}
	await := func(condition string) {
		t.Helper()
		apptest.Eventually(t, condition, func() bool { return h.command(condition).Run() == nil })
	}
	awaitCursor := func(position int) {
		t.Helper()
		await(fmt.Sprintf(`grep '^%d\.' todo.cursor`, position))
		h.run(0, fmt.Sprintf("seq %d >want; sort -nu todo.txt | cmp - want", position))
	}

	// The job is stopped in its first backlog.
	h.run(0, "touch hold.9; seq 50 | hearth append todo -")
	stop := start()
	await("test -e stalled.9")
	stop(syscall.SIGTERM)
	h.run(0, "rm hold.9")
	stop = start()
	awaitCursor(50)

	// It is killed among live entries.
	h.run(0, "touch hold.60; seq 51 70 | hearth append todo -")
	await("test -e stalled.60")
	stop(syscall.SIGKILL)
	h.run(0, "rm hold.60")
	start()
	awaitCursor(70)

	// An entry that arrives during the work does not wait for another entry.
	h.run(0, "touch hold.71; hearth append todo 71")
	await("test -e stalled.71")
	h.run(0, "hearth append todo 72; rm hold.71")
	awaitCursor(72)
}

func TestKilledReadSkipsNothing(t *testing.T) {
	t.Parallel()
	h := newReaderHome(t)
	h.run(0, appendLong)
	all := h.run(0, "hearth read notes")

	cmd, finish := h.pause("hearth read notes --cursor-file cursor")
	cmd.Process.Kill()
	first, _ := finish()
	second := h.run(0, "hearth read notes --cursor-file cursor")

	covered := strings.HasPrefix(all, first) && strings.HasSuffix(all, second) && len(first)+len(second) >= len(all)
	if !covered || second == all {
		t.Errorf("got %d and then %d of %d bytes", len(first), len(second), len(all))
	}
}

func TestRestoreBetweenPages(t *testing.T) {
	t.Parallel()
	h := newReaderHome(t)
	h.run(0, "hearth append notes first && hearth backup && "+appendLong)

	cmd, finish := h.pause("hearth read notes --cursor-file cursor")
	h.killRelay()
	h.run(0, `hearth restore "$HEARTH_DATA"/backups/*.backup --force`)
	h.killRelay = startRelay(t, h.data)
	h.run(0, "seq -f other%g 4000 | hearth append notes -")

	out, errs := finish()
	if cmd.ProcessState.ExitCode() != 1 || strings.Contains(out, "other") || !strings.Contains(errs, "has changed") {
		t.Errorf("%v: %s", cmd.ProcessState, errs)
	}
	h.run(1, "hearth read notes --cursor-file cursor")
}

// The owner's read continues after a restart, but not in the history of a restored relay.
func TestRestartDuringRead(t *testing.T) {
	t.Parallel()
	h := newReaderHome(t)
	h.run(0, "hearth append notes first && hearth backup && "+strings.Repeat(appendLong+" && ", 3)+"true")
	want := h.run(0, "hearth read notes")

	cmd, finish := h.pause("hearth read notes")
	h.killRelay()
	h.killRelay = startRelay(t, h.data)
	if out, errs := finish(); cmd.ProcessState.ExitCode() != 0 || out != want {
		t.Errorf("%v with %d of %d bytes: %s", cmd.ProcessState, len(out), len(want), errs)
	}

	cmd, finish = h.pause("hearth read notes")
	h.killRelay()
	h.run(0, `hearth restore "$HEARTH_DATA"/backups/*.backup --force`)
	h.killRelay = startRelay(t, h.data)
	h.run(0, "seq -f other%g 10000 | hearth append notes -")
	out, errs := finish()
	if cmd.ProcessState.ExitCode() != 1 || strings.Contains(out, "other") || !strings.Contains(errs, "has changed") {
		t.Errorf("%v: %s", cmd.ProcessState, errs)
	}
}

// An interrupted export ends by the signal, although its reader has stalled.
func TestInterruptedRead(t *testing.T) {
	t.Parallel()
	h := newReaderHome(t)
	h.run(0, appendLong)

	var checks []func()
	for _, args := range []string{"read", "read --json", "read --csv", "read --follow", "follow --once"} {
		cmd, finish := h.pause("hearth " + args + " notes")
		cmd.Process.Signal(syscall.SIGTERM)
		checks = append(checks, func() {
			cmd.Wait()
			out, errs := finish()

			reported, _ := strconv.Atoi(regexp.MustCompile(`\d+`).FindString(errs))
			printed := strings.Count(out, "\n")
			signal := cmd.ProcessState.Sys().(syscall.WaitStatus).Signal()
			if signal != syscall.SIGTERM || reported == 0 || reported > printed {
				t.Errorf("%s: %v after %d lines: %s", args, cmd.ProcessState, printed, errs)
			}
		})
	}
	for _, check := range checks {
		check()
	}
}
