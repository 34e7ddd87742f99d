package main

import (
	"bytes"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"hearth/app/internal/apptest"
)

// jobsKey is the key of a script's background jobs.
type jobsKey struct{}

// job is a hearth process that runs in the background and writes its output to files.
type job struct {
	cmd      *exec.Cmd
	in       io.WriteCloser
	out, err *os.File
}

// wait waits for the process to exit and kills it after a timeout.
func (r *job) wait() error {
	guard := time.AfterFunc(apptest.Timeout, func() { _ = r.cmd.Process.Kill() }) // it may have exited
	defer guard.Stop()
	err := r.cmd.Wait()
	r.out.Close()
	r.err.Close()
	return err
}

func scriptJobs(ts *testscript.TestScript) map[string]*job {
	return ts.Value(jobsKey{}).(map[string]*job)
}

func cmdStart(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: start NAME ARG...")
	}
	r := &job{cmd: exec.Command(filepath.Join(binDir, binName), args[1:]...)}
	r.cmd.Dir = ts.Getenv("WORK")
	r.cmd.Env = environment(ts)
	var err error
	r.in, err = r.cmd.StdinPipe()
	ts.Check(err)
	r.out, err = os.Create(ts.MkAbs(args[0] + ".out"))
	ts.Check(err)
	r.err, err = os.Create(ts.MkAbs(args[0] + ".err"))
	ts.Check(err)
	r.cmd.Stdout, r.cmd.Stderr = r.out, r.err
	ts.Check(r.cmd.Start())
	ts.Defer(func() {
		if r.cmd.ProcessState == nil {
			_ = r.cmd.Process.Kill() // it may have exited
			_ = r.wait()
		}
	})
	scriptJobs(ts)[args[0]] = r
}

// findJob returns the named job or fails the script.
func findJob(ts *testscript.TestScript, name string) *job {
	r := scriptJobs(ts)[name]
	if r == nil {
		ts.Fatalf("unknown job %q", name)
	}
	return r
}

func cmdSend(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: send NAME TEXT")
	}
	_, err := io.WriteString(findJob(ts, args[0]).in, args[1]+"\n")
	ts.Check(err)
}

func cmdLines(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: lines FILE COUNT")
	}
	want, err := strconv.Atoi(args[1])
	ts.Check(err)
	for deadline := time.Now().Add(apptest.Timeout); ; time.Sleep(10 * time.Millisecond) {
		data, err := os.ReadFile(ts.MkAbs(args[0]))
		ts.Check(err)
		have := bytes.Count(data, []byte("\n"))
		switch {
		case have == want:
			return
		case have > want || time.Now().After(deadline):
			ts.Fatalf("%s has %d lines, want %d:\n%s", args[0], have, want, data)
		}
	}
}

func cmdAwait(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: await REGEXP ARG...")
	}
	want, err := regexp.Compile("(?m)" + args[0])
	ts.Check(err)
	for deadline := time.Now().Add(apptest.Timeout); ; time.Sleep(100 * time.Millisecond) {
		ts.Check(ts.Exec("hearth", args[1:]...))
		if want.MatchString(ts.ReadFile("stdout")) {
			return
		}
		if time.Now().After(deadline) {
			ts.Fatalf("no match for %#q", args[0])
		}
	}
}

func cmdCapture(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: capture NAME FILE REGEXP")
	}
	pattern, err := regexp.Compile(args[2])
	ts.Check(err)

	match := pattern.FindStringSubmatch(ts.ReadFile(args[1]))
	if len(match) < 2 {
		ts.Fatalf("no match with a group for %#q", args[2])
	}
	ts.Setenv(args[0], match[1])
}

func cmdEOF(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) != 1 {
		ts.Fatalf("usage: eof NAME")
	}
	r := findJob(ts, args[0])
	ts.Check(r.in.Close())

	err := r.wait()
	if !neg {
		ts.Check(err)
	} else if r.cmd.ProcessState.ExitCode() != exitError {
		ts.Fatalf("got %v, want exit code 1", r.cmd.ProcessState)
	}
}

// interruptIgnored is read at the start, before a test handles the signal.
var interruptIgnored = signal.Ignored(os.Interrupt)

func cmdInterrupt(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) != 1 {
		ts.Fatalf("usage: interrupt NAME")
	}
	r := findJob(ts, args[0])
	ts.Check(r.cmd.Process.Signal(syscall.SIGINT))
	err := r.wait()
	if !neg {
		ts.Check(err)
		return
	}

	// A job inherits an ignored signal, as when a script runs the tests in the background.
	status := r.cmd.ProcessState.Sys().(syscall.WaitStatus)
	fellBack := interruptIgnored && status.ExitStatus() == exitSignal+int(syscall.SIGINT)
	if status.Signal() != syscall.SIGINT && !fellBack {
		ts.Fatalf("got %v, want death by SIGINT", r.cmd.ProcessState)
	}
}
