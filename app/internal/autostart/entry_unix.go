//go:build !windows && !darwin

package autostart

import (
	"bufio"
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/adrg/xdg"

	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
)

// desktopEntry is a file as defined by the freedesktop.org Desktop Application Autostart
// Specification.
type desktopEntry struct{ path string }

func systemLoginEntry() Entry {
	return desktopEntry{filepath.Join(xdg.ConfigHome, "autostart", "hearth.desktop")}
}

func (e desktopEntry) Read() ([]string, error) {
	data, err := os.ReadFile(e.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	values := make(map[string]string)
	for lines := bufio.NewScanner(bytes.NewReader(data)); lines.Scan(); {
		key, value, _ := strings.Cut(lines.Text(), "=")
		values[strings.TrimSpace(key)] = strings.TrimSpace(value)
	}
	// Desktop settings tools disable an entry with these keys.
	if values["Hidden"] == "true" || values["X-GNOME-Autostart-enabled"] == "false" {
		return nil, nil
	}
	return splitExec(values["Exec"]), nil
}

func (e desktopEntry) Write(command []string) error {
	if err := os.MkdirAll(filepath.Dir(e.path), 0o700); err != nil {
		return err
	}
	return durable.WriteFile(e.path, []byte(`[Desktop Entry]
Type=Application
Name=Hearth
Comment=A relay for your home
Exec=`+joinExec(command)+`
Icon=hearth
Terminal=false
`))
}

func (desktopEntry) IsOutdated() bool { return false }

func (e desktopEntry) Remove() error { return appstate.Remove(e.path) }

// execQuoted and execUnquoted implement the escaping in "The Exec key" of the Desktop
// Entry Specification. Percent signs are doubled. Quoting backslashes are escaped a
// second time, as in any desktop entry string.
var (
	execQuoted   = strings.NewReplacer(`\`, `\\\\`, `"`, `\\"`, "`", "\\\\`", `$`, `\\$`, `%`, `%%`, "\n", `\n`, "\t", `\t`, "\r", `\r`)
	execUnquoted = strings.NewReplacer(`\\\\`, `\`, `\\"`, `"`, "\\\\`", "`", `\\$`, `$`, `%%`, `%`, `\n`, "\n", `\t`, "\t", `\r`, "\r")
)

// joinExec formats a command for the Exec key, quoting every argument.
func joinExec(command []string) string {
	words := make([]string, 0, len(command))
	for _, word := range command {
		words = append(words, `"`+execQuoted.Replace(word)+`"`)
	}
	return strings.Join(words, " ")
}

// splitExec reverses joinExec. It also accepts unquoted arguments.
func splitExec(line string) []string {
	var command []string
	for line = strings.TrimSpace(line); line != ""; line = strings.TrimSpace(line) {
		if line[0] != '"' {
			word, rest, _ := strings.Cut(line, " ")
			command, line = append(command, execUnquoted.Replace(word)), rest
			continue
		}
		end := 1
		for end < len(line) && line[end] != '"' {
			if line[end] == '\\' && strings.HasPrefix(line[end:], `\\`) {
				end += 2 // two backslashes in the file escape the next character
				if strings.HasPrefix(line[end:], `\\`) {
					end++
				}
			}
			end++
		}
		command = append(command, execUnquoted.Replace(line[1:min(end, len(line))]))
		line = line[min(end+1, len(line)):]
	}
	return command
}
