package foldersync

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"

	"hearth/internal/base/escape"
)

// closingsTime is how long a folder says which computer has closed its paths.
const closingsTime = 24 * time.Hour

// closings remembers the existing copies that other computers have closed. A media or web server
// may have lost its access, and its owner needs to know where to undo that.
type closings struct {
	paths map[closing]map[string]privacy // with the level that each path should have
	last  time.Time
}

type closing struct {
	computer string
	failed   bool // the copies are still open
}

// note records the result if the mode change of l closes it. author is the computer that has asked for that.
func (c *closings) note(l local, author string) {
	limit := l.modeChange.limit
	if limit == privacyUnknown {
		return
	}

	if c.paths == nil {
		c.paths = make(map[closing]map[string]privacy)
	}
	key := closing{computer: author, failed: limit.exceeds(l.access)}
	if c.paths[key] == nil {
		c.paths[key] = make(map[string]privacy)
	}
	c.paths[key][l.Path] = limit
	c.last = time.Now()
}

// notice describes the closings, or returns "".
func (c *closings) notice(x *index) (string, error) {
	if time.Since(c.last) > closingsTime {
		c.paths = nil
	}

	var sentences []string
	for key, paths := range c.paths {
		first, err := key.firstCurrent(x, paths)
		if err != nil {
			return "", err
		}
		if first != "" {
			sentences = append(sentences, key.describe(first, len(paths)-1))
		}
	}
	slices.Sort(sentences)
	return strings.Join(sentences, ". "), nil
}

// firstCurrent returns the first of paths of which c is still true, and removes the earlier ones.
func (c closing) firstCurrent(x *index, paths map[string]privacy) (string, error) {
	for _, name := range slices.Sorted(maps.Keys(paths)) {
		f, err := x.file(name)
		if err != nil {
			return "", err
		}
		if f.base.Kind != kindNone && paths[name].exceeds(f.access) == c.failed {
			return name, nil
		}
		delete(paths, name)
	}
	return "", nil
}

func (c closing) describe(first string, others int) string {
	paths := escape.Quote(first)
	if others > 0 {
		paths += " and " + english.Plural(others, "more path", "")
	}

	if c.failed {
		return fmt.Sprintf("Other accounts can still use %s here, despite a chmod on %s; run chmod here as the owner", paths, c.computer)
	}
	return fmt.Sprintf("Other accounts have lost their access to %s because of a change on %s; a chmod there undoes that", paths, c.computer)
}
