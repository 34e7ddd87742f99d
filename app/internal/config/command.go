package config

import (
	"cmp"
	"os"
	"regexp"
	"runtime"
	"strings"

	"hearth/internal/base/escape"
)

// Command returns a hearth command for the user to paste, with --data if the data folder needs it.
// The caller quotes the paths in args with [Quote].
func Command(folder, args string) string {
	command := "hearth " + args
	fromEnvironment := cmp.Or(os.Getenv(dataVariable), folder)
	if folder != DefaultFolder() || folder != fromEnvironment {
		command += " --data " + Quote(folder)
	}
	return command
}

// CompleteCommands applies [Command] to the quoted commands in text that pattern matches, unless they
// name a data folder. The pattern's group holds the arguments, in which the pairs of oldnew replace placeholders.
func CompleteCommands(text string, pattern *regexp.Regexp, folder string, oldnew ...string) string {
	return pattern.ReplaceAllStringFunc(text, func(command string) string {
		if strings.Contains(command, " --data ") {
			return command
		}
		args := pattern.FindStringSubmatch(command)[1]
		return `"` + Command(folder, strings.NewReplacer(oldnew...).Replace(args)) + `"`
	})
}

// Quote quotes an argument for this computer's shell.
func Quote(arg string) string { return escape.ShellWord(runtime.GOOS, arg) }
