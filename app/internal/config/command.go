package config

import (
	"cmp"
	"os"
	"runtime"

	"hearth/internal/base/escape"
)

// Command returns a hearth command for the user to paste, with --data if the data folder needs it.
// The caller quotes the paths in args with [Quote].
func Command(folder, args string) string { return "hearth " + args + DataFlag(folder) }

// DataFlag returns a space and the flag that selects the data folder, or "" if a command needs none.
func DataFlag(folder string) string {
	fromEnvironment := cmp.Or(os.Getenv(dataVariable), folder)
	if folder == DefaultFolder() && folder == fromEnvironment {
		return ""
	}
	return " --data " + Quote(folder)
}

// Quote quotes an argument for this computer's shell.
func Quote(arg string) string { return escape.ShellWord(runtime.GOOS, arg) }
