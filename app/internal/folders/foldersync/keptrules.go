package foldersync

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"hearth/internal/data/appstate"
)

// keptFile, in the state directory, holds the [keptRules].
const keptFile = "ignore.json"

// keptRules holds the last texts of the two ignore files, if they exclude something.
//
// An ignore file vanishes in ordinary use: an editor saves it in steps, a folder moves file by file,
// or a link loses its target. An upload cannot be undone, so the kept text stands in for a file that
// is missing or blank. Only a file with other text lifts a rule.
type keptRules struct {
	Shared string `json:"shared,omitempty"`
	Local  string `json:"local,omitempty"`
}

// readKeptRules returns no rules if state is empty, as for a folder that is not synced yet.
func readKeptRules(state string) (k keptRules, err error) {
	if state == "" {
		return k, nil
	}
	if _, err := appstate.ReadRequired(state, keptFile, &k); err != nil {
		return keptRules{}, fmt.Errorf("%w: %w", ErrState, err)
	}
	return k, nil
}

func (k keptRules) save(state string) error {
	if err := appstate.WriteJSON(state, keptFile, k); err != nil {
		return fmt.Errorf("%w: %w", ErrState, err)
	}
	return nil
}

// text returns the kept text of the file at name, or "".
func (k keptRules) text(name string) string {
	switch name {
	case ignoreName:
		return k.Shared
	case localIgnoreName:
		return k.Local
	}
	return ""
}

// exclusions returns the lines of an ignore file that exclude or hold back something.
func exclusions(text string) (lines []string) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line != "" && !strings.ContainsAny(line[:1], "#!") || hashName().MatchString(line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// lacksExclusion reports whether old has an excluding line that text lacks.
func lacksExclusion(text, old string) bool {
	if text == old {
		return false
	}

	current := exclusions(text)
	slices.Sort(current)
	return slices.ContainsFunc(exclusions(old), func(line string) bool {
		_, found := slices.BinarySearch(current, line)
		return !found
	})
}

func isBlank(text string) bool { return strings.TrimSpace(text) == "" }

// returnKeptRules writes the kept rules that are in use into the folder, before its state is deleted.
// The shared rules become former rules, so that a later join does not send them again.
func returnKeptRules(state, dir string) error {
	t, err := openTree(dir, 0, nil)
	if err != nil {
		return err
	}
	defer t.root.Close()

	var rules ignoreRules
	_, _ = rules.load(t, state) // an unreadable file stops a later sync too

	if shared := rules.file(ignoreName); shared.kept {
		text := shared.text + "\n" + rules.file(formerIgnoreName).text
		if err := replaceFile(t, formerIgnoreName, []byte(text)); err != nil {
			return err
		}
	}

	local := rules.localFile()
	if _, err := readIgnoreFile(t, localIgnoreName, localIgnoreName); !local.kept || errors.Is(err, errDanglingLink) {
		return nil // such a link stops a later sync
	}
	return replaceFile(t, localIgnoreName, []byte(local.text))
}
