package main

import (
	"bufio"
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/relay/admin"
)

// relaysKey is the key of a script's relays.
type relaysKey struct{}

// process is a relay that a script has started.
type process struct {
	cmd      *exec.Cmd
	out, err bytes.Buffer
	read     chan struct{} // closed at the end of standard output
}

func cmdServe(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: serve NAME ARG...")
	}
	p := &process{cmd: exec.Command(filepath.Join(binDir, binName), append([]string{"serve"}, args[1:]...)...)}
	p.cmd.Dir = ts.Getenv("WORK")
	p.cmd.Env = environment(ts)
	p.cmd.Stderr = &p.err
	stdout, err := p.cmd.StdoutPipe()
	ts.Check(err)
	ts.Check(p.cmd.Start())
	ts.Defer(func() {
		if p.cmd.ProcessState == nil {
			_ = p.cmd.Process.Kill() // it may have exited
			_ = p.wait()
		}
	})
	first := make(chan string, 1)
	p.read = make(chan struct{})
	go func() {
		defer close(p.read)
		lines := bufio.NewScanner(stdout)
		for n := 0; lines.Scan(); n++ {
			if n == 0 {
				first <- lines.Text()
			}
			p.out.WriteString(lines.Text() + "\n")
		}
		close(first)
	}()
	select {
	case line := <-first:
		url, ok := strings.CutPrefix(line, "listening on ")
		if !ok {
			_ = p.wait()
			ts.Fatalf("got %q, want the listening line\n%s", line, p.err.String())
		}
		ts.Setenv(args[0], url)
		ts.Setenv(args[0]+"_port", url[strings.LastIndexByte(url, ':')+1:])
	case <-time.After(apptest.Timeout):
		ts.Fatalf("timed out waiting for the listening line")
	}
	relays(ts)[args[0]] = p
}

func cmdMute(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: mute FOLDER")
	}
	folder := ts.MkAbs(args[0])
	ts.Check(os.MkdirAll(folder, 0o700))
	ts.Check(config.File{MutedEvents: new(admin.SystemEventKinds())}.Write(folder))
}

// environment returns the process environment with the script's overrides.
func environment(ts *testscript.TestScript) []string {
	env := slices.DeleteFunc(os.Environ(), func(pair string) bool { return strings.HasPrefix(pair, "AWS_") })
	for _, name := range []string{
		"PATH", "HOME", "XDG_DATA_HOME", "HEARTH_DATA", "HEARTH_LISTEN", "HEARTH_PORT", "HEARTH_NAME", "HEARTH_OPEN", "HEARTH_LOG_LEVEL",
		"HEARTH_INTERFACES", "HEARTH_ADVERTISE_ADDRESSES", "TZ",
	} {
		if value := ts.Getenv(name); value != "" {
			env = append(env, name+"="+value)
		}
	}
	return env
}

func relays(ts *testscript.TestScript) map[string]*process {
	return ts.Value(relaysKey{}).(map[string]*process)
}

// takeRelay removes the named relay from the script and returns it.
func takeRelay(ts *testscript.TestScript, neg bool, args []string) *process {
	if neg || len(args) != 1 || relays(ts)[args[0]] == nil {
		ts.Fatalf("unknown relay %q", args)
	}
	p := relays(ts)[args[0]]
	delete(relays(ts), args[0])
	return p
}

// wait waits until the process has exited and its output has been read.
func (p *process) wait() error {
	<-p.read
	return p.cmd.Wait()
}

func cmdShutdown(ts *testscript.TestScript, neg bool, args []string) {
	p := takeRelay(ts, neg, args)
	ts.Check(p.cmd.Process.Signal(syscall.SIGTERM))
	guard := time.AfterFunc(apptest.Timeout, func() { _ = p.cmd.Process.Kill() })
	defer guard.Stop()
	err := p.wait()
	ts.Check(os.WriteFile(ts.MkAbs(args[0]+".out"), p.out.Bytes(), 0o600))
	ts.Check(os.WriteFile(ts.MkAbs(args[0]+".err"), p.err.Bytes(), 0o600))
	if err != nil {
		ts.Fatalf("relay failed: %v\n%s", err, p.err.String())
	}
}

func cmdForceStop(ts *testscript.TestScript, neg bool, args []string) {
	p := takeRelay(ts, neg, args)
	ended := make(chan error, 1)
	go func() { ended <- p.wait() }()
	for {
		// Signal fails once the process has exited, which is handled below.
		_ = p.cmd.Process.Signal(syscall.SIGTERM)
		select {
		case <-ended:
			status := p.cmd.ProcessState.Sys().(syscall.WaitStatus)
			if !status.Signaled() || status.Signal() != syscall.SIGTERM {
				ts.Fatalf("got %v, want death by SIGTERM", p.cmd.ProcessState)
			}
			return
		case <-time.After(20 * time.Millisecond):
		}
	}
}

func cmdCrash(ts *testscript.TestScript, neg bool, args []string) {
	p := takeRelay(ts, neg, args)
	ts.Check(p.cmd.Process.Kill())
	_ = p.wait() // reports the kill
}
