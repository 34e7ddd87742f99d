//go:build !headless

package desktop

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"hearth/app/internal/config"
	"hearth/internal/base/escape"
)

// commandProgram returns the path of the program that runs commands.
func commandProgram() (string, error) {
	program, err := os.Executable()
	if err == nil && runtime.GOOS == "windows" { // the window's program cannot print
		program = filepath.Join(filepath.Dir(program), "hearth.exe")
	}
	return program, err
}

// sampleCommand returns a command that writes an entry to the relay of a data folder, for
// PowerShell on Windows and for a POSIX shell elsewhere.
func sampleCommand(folder string) string {
	command := invocation() + ` append demo "buy milk"`
	if folder != config.DefaultFolder() || os.Getenv("HEARTH_DATA") != "" {
		command += " --data " + escape.ShellWord(runtime.GOOS, folder)
	}
	return command
}

// invocation returns the shortest words that start this version of Hearth in a shell.
func invocation() string {
	program, err := commandProgram()
	if err != nil || isOnPath(program) {
		return "hearth"
	}

	word := escape.ShellWord(runtime.GOOS, program)
	if runtime.GOOS == "windows" {
		return "& " + word
	}
	return word
}

func isOnPath(program string) bool {
	path, err := exec.LookPath("hearth")
	if err != nil {
		return false
	}

	found, _ := os.Stat(path) // SameFile is false for nil
	own, _ := os.Stat(program)
	return os.SameFile(found, own)
}
