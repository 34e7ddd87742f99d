//go:build unix && !linux

package actions

import "syscall"

// killWithParent is implemented only on Linux.
func killWithParent(*syscall.SysProcAttr) (release func()) { return func() {} }
