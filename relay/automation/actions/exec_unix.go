//go:build unix

package actions

import (
	"os/exec"
	"syscall"
)

// systemEnv is empty: Unix programs need only inheritedEnv.
var systemEnv []string

// runProcess runs a command in its own process group and kills the group afterwards, so
// that no child outlives it.
func runProcess(command *exec.Cmd) error {
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	defer killWithParent(command.SysProcAttr)()
	kill := func() error { return syscall.Kill(-command.Process.Pid, syscall.SIGKILL) }
	command.Cancel = kill
	if err := command.Start(); err != nil {
		return err
	}
	err := command.Wait()
	_ = kill() // the group is usually empty
	return err
}
