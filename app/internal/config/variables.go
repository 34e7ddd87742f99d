package config

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"hearth/internal/base/lazyregexp"
	"hearth/relay/datafolder"
)

const dataVariable = "HEARTH_DATA"

// A variable describes an environment variable that Hearth reads.
type variable struct {
	name   string
	isPath bool
	isList bool // separated by commas
}

// flaglessVariables lists the variables that belong to no flag.
var flaglessVariables = []variable{{name: localUsersVariable, isList: true}, {name: "HEARTH_KEYRING"}, {name: "HEARTH_RUN"}}

var (
	// quotedValue matches a value in one pair of quotes.
	quotedValue = lazyregexp.New(`^\s*("[^"]*"|'[^']*')\s*$`)

	// leadingVariable matches $NAME, ${NAME} or %NAME% at the start of a path.
	leadingVariable = lazyregexp.New(`^(\$[A-Za-z_]\w*|\$\{[A-Za-z_][^}]*\}|%[A-Za-z_]\w*%)`)
)

// checkVariables refuses the syntax that a shell would have removed from a variable, but that an
// env file keeps. Help, and the commands without a data folder, read no variable.
func checkVariables(command *kong.Context) error {
	var variables []variable
	for _, flag := range command.Flags() {
		isPath := flag.Tag.Type == "path" || flag.Tag.Type == "bytes"
		for _, name := range flag.Envs {
			variables = append(variables, variable{name: name, isPath: isPath, isList: flag.IsSlice()})
		}
	}

	wantsHelp := slices.ContainsFunc(command.Path, func(p *kong.Path) bool { return p.Flag != nil && p.Flag.Name == "help" })
	if wantsHelp || len(variables) == 0 {
		return nil
	}

	for _, v := range slices.Concat(variables, flaglessVariables) {
		if err := v.check(); err != nil {
			return err
		}
	}
	return nil
}

// check returns an error that names the mistake in the variable's value, and its cure.
func (v variable) check() error {
	value := os.Getenv(v.name)
	mistake := v.mistake(value)
	if mistake == "" {
		return nil
	}

	err := fmt.Errorf("%s %s", v.name, mistake)
	if v.name != dataVariable {
		return err
	}
	if literal := literalDataFolder(value); literal != "" {
		return fmt.Errorf("%w. The folder %#q holds a relay's data: to keep using that data, stop Hearth and move that folder to the corrected path", err, literal)
	}
	return err
}

// mistake describes what is wrong with value. It returns "" for a good value.
func (v variable) mistake(value string) string {
	isQuoted := quotedValue().MatchString
	switch {
	case strings.HasSuffix(value, "\r"):
		return "ends in a carriage return: save the file that sets it with Unix line endings (LF)"
	case isQuoted(value), v.isList && slices.ContainsFunc(strings.Split(value, ","), isQuoted):
		return fmt.Sprintf("has quotes in its value %#.100q: remove them where the variable is set", value)
	case v.isPath && leadingVariable().MatchString(value):
		return fmt.Sprintf("starts with %#.100q, which nothing has expanded: write the full path", leadingVariable().FindString(value))
	}
	return ""
}

// literalDataFolder returns the absolute path that value names as it stands, if a relay or a link
// has used that folder. Otherwise it returns "".
func literalDataFolder(value string) string {
	folder, err := FolderFlag{Data: value}.Path()
	if err != nil {
		return ""
	}

	_, err = os.Stat(filepath.Join(folder, datafolder.DatabaseFile))
	if err != nil && !HasRunRelay(folder) {
		return ""
	}
	return folder
}
