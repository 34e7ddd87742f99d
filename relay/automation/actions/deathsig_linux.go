package actions

import (
	"runtime"
	"syscall"
)

// killWithParent makes the child die with the relay, so that it cannot overlap with the
// retry after a restart. PR_SET_PDEATHSIG (prctl(2)) fires when the starting thread
// exits, so that thread stays locked until release is called.
func killWithParent(attr *syscall.SysProcAttr) (release func()) {
	attr.Pdeathsig = syscall.SIGKILL
	runtime.LockOSThread()
	return runtime.UnlockOSThread
}
