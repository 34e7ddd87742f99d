package foldersync

import (
	"fmt"
	"slices"
	"strings"

	"hearth/internal/data/appstate"
)

// keptFile, in the state directory, holds the [keptRules].
const keptFile = "ignore.json"

const restoredComment = "# Hearth has put back these rules, which this file had at the last sync:"

// keptRules holds the last texts of the ignore files, if they exclude something.
//
// An ignore file vanishes in ordinary use: an editor saves it in steps, a folder moves file by file,
// or a link loses its target. An upload cannot be undone, so the kept text stands in for a file that
// is missing or blank. Only a file with other text lifts a rule.
type keptRules struct {
	Shared string `json:"shared,omitempty"`
	Local  string `json:"local,omitempty"`
	Former string `json:"former,omitempty"` // only for restore, because deleting that file lifts its rules

	// The file was missing or blank at the last sync.
	SharedVanished bool `json:"shared_vanished,omitempty"`
	LocalVanished  bool `json:"local_vanished,omitempty"`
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

// isUnrelated reports whether text and old both have excluding lines, but none in common.
func isUnrelated(text, old string) bool {
	lines := exclusions(text)
	oldLines := exclusions(old)
	slices.Sort(oldLines)
	isShared := func(line string) bool {
		_, found := slices.BinarySearch(oldLines, line)
		return found
	}
	return len(lines) > 0 && len(oldLines) > 0 && !slices.ContainsFunc(lines, isShared)
}

// withRestored returns the text of an ignore file, followed by kept rules.
func withRestored(text, kept string) string {
	if isBlank(text) {
		return kept
	}
	return text + "\n" + restoredComment + "\n" + kept
}

func isBlank(text string) bool { return strings.TrimSpace(text) == "" }

// restore adds the kept rules that the folder's unsynced ignore files lack, as in an old copy.
func (k keptRules) restore(t *tree) error {
	for name, text := range map[string]string{localIgnoreName: k.Local, formerIgnoreName: k.Former} {
		f, err := readIgnoreFile(t, name, name)
		stopsSync := err != nil && !isGone(err)
		if stopsSync || !lacksExclusion(f.text, text) {
			continue
		}

		if err := replaceFile(t, name, []byte(withRestored(f.text, text))); err != nil {
			return err
		}
	}
	return nil
}

// returnKeptRules writes the kept rules into the folder, before its state is deleted. The rules of a
// vanished shared file become former rules, so that a later join does not send them.
func returnKeptRules(state, dir string) error {
	t, err := openTree(dir, 0, nil)
	if err != nil {
		return err
	}
	defer t.root.Close()

	k, _ := readKeptRules(state) // a damaged state must not prevent its deletion
	if shared, _ := readIgnoreFile(t, ignoreName, ignoreName); isBlank(shared.text) {
		k.Former += "\n" + k.Shared
	}
	return k.restore(t)
}
