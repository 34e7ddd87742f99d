package config

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"hearth/app/internal/terminal"
)

const (
	portVariable   = "HEARTH_PORT"
	listenVariable = "HEARTH_LISTEN"
)

// filterEnvironment unsets the variables that the parser must not read: empty ones, as
// service files expect, and those that a flag overrides, so that their errors do not matter.
// It then checks the others.
func filterEnvironment(command *kong.Context) error {
	for _, variable := range os.Environ() {
		if name, value, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "HEARTH_") && value == "" {
			unsetenv(name)
		}
	}
	for _, p := range command.Path {
		if p.Flag == nil {
			continue
		}
		unsetenv(p.Flag.Envs...)
		if setsPort(p.Flag) {
			unsetenv(portVariable, listenVariable)
		}
	}
	if value := os.Getenv(portVariable); strings.HasPrefix(value, "tcp://") && slices.ContainsFunc(command.Flags(), setsPort) {
		terminal.PrintWarning(command.Stderr, fmt.Sprintf("ignoring %s=%.100q: it is a container service address, not a port", portVariable, value))
		unsetenv(portVariable)
	}

	// A window may have no terminal, so it shows the error that [RelayFlags.Settings] returns.
	if node := command.Selected(); node != nil && node.Name == "window" {
		return nil
	}
	return checkVariables(command)
}

// warnIgnoredVariables warns of each variable that is named after a setting or a flag, but
// that the command does not read. It never prints a value, which may be a secret.
func warnIgnoredVariables(command *kong.Context, folder string) {
	cures := make(map[string]string) // by variable
	for key := range new(File).fields() {
		cures[variableName(key)] = settingCure(key, folder)
	}
	delete(cures, localUsersVariable) // it has no flag
	for _, flag := range command.Flags() {
		for _, name := range flag.Envs {
			cures[variableName(flag.Name)] = "use " + name
			delete(cures, name)
		}
	}
	warnOfVariables(command.Stderr, cures)
}

// WarnOfLinkVariables warns of each variable that is named after a setting of a link, but that a link does not read.
func WarnOfLinkVariables(w io.Writer, folder string) {
	cures := map[string]string{portVariable: "use --listen", listenVariable: "use --listen"}
	for _, key := range []string{"allowed_origins", "hosts", "log_level", "require_keys"} {
		cures[variableName(key)] = settingCure(key, folder)
	}
	warnOfVariables(w, cures)
}

func settingCure(key, folder string) string {
	return fmt.Sprintf("set %q in %s", key, filepath.Join(folder, FileName))
}

// warnOfVariables prints the cure for each variable that is set.
func warnOfVariables(w io.Writer, cures map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(cures)) {
		if os.Getenv(name) != "" {
			terminal.PrintWarning(w, fmt.Sprintf("%s has no effect: %s instead", name, cures[name]))
		}
	}
}

// variableName returns the variable that users expect for a key or a flag.
func variableName(name string) string {
	return "HEARTH_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
}

// setsPort reports whether flag is the relay's --port or --listen, which exclude each other.
func setsPort(flag *kong.Flag) bool {
	return slices.Contains(flag.Envs, portVariable) || slices.Contains(flag.Envs, listenVariable)
}

func unsetenv(names ...string) {
	for _, name := range names {
		_ = os.Unsetenv(name) // fails only for invalid names
	}
}
