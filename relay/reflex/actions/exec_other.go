//go:build !unix

package actions

import "os/exec"

// runProcess runs a command. On this platform its children are not killed.
func runProcess(command *exec.Cmd) error { return command.Run() }
