// Package macos explains the errors that only macOS causes.
package macos

import (
	"errors"
	"io/fs"
	"runtime"
	"syscall"

	"hearth/internal/base/testhook"
)

// Advice says what to do if err can mean that macOS protects a folder, such as Documents or an
// external disk. Otherwise it returns "". Missing permission bits cause EACCES instead.
func Advice(err error) string {
	isMac := runtime.GOOS == "darwin" || testhook.MacOS.Load()
	e, ok := errors.AsType[*fs.PathError](err)
	if !isMac || !ok || !errors.Is(e, syscall.EPERM) {
		return ""
	}
	return "allow Hearth, or the terminal that runs it, in System Settings, Privacy & Security, Files and Folders"
}

// LocalNetworkAdvice says how to grant the permission without which a program cannot use the LAN.
const LocalNetworkAdvice = "allow Hearth, or the terminal that runs it, in System Settings, Privacy & Security, Local Network"
