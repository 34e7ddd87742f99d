//go:build unix && !headless

package desktop

import (
	"os"
	"syscall"
)

// replaceProcess runs program in place of this process. It returns only an error.
func replaceProcess(program string, env []string) error {
	return os.NewSyscallError("exec", syscall.Exec(program, os.Args, env)) //nolint:gosec // the same program and arguments
}

// closeAtLogoff does nothing: these systems send a signal, or end the connection to the display.
func closeAtLogoff(func()) (closed func()) { return func() {} }
