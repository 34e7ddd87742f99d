//go:build unix

package faulttest_test

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
)

// process is a relay in a child process.
type process struct {
	dir     string // data folder
	cmd     *exec.Cmd
	address string
	token   string // owner token
}

// startProcess runs a relay on dir, optionally under a wrapper command.
func startProcess(t testing.TB, dir string, wrapper ...string) *process {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	line := append(slices.Clone(wrapper), self)
	cmd := exec.CommandContext(t.Context(), line[0], line[1:]...)
	cmd.Env = append(os.Environ(), envServeDir+"="+dir)
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that kill also reaches a wrapped relay
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	p := &process{dir: dir, cmd: cmd}
	t.Cleanup(p.kill)
	if _, err := fmt.Fscanln(out, &p.address, &p.token); err != nil {
		t.Fatalf("the relay did not start: %v", err)
	}
	return p
}

// kill sends SIGKILL to the process group and waits for the process.
func (p *process) kill() {
	_ = syscall.Kill(-p.cmd.Process.Pid, syscall.SIGKILL)
	_ = p.cmd.Wait()
}
