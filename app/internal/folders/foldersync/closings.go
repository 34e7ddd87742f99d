package foldersync

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"hearth/internal/base/escape"
)

// closingsTime is how long a folder says which computer has closed a path.
const closingsTime = 24 * time.Hour

// closings remembers the existing copies that other computers have closed. A media or web server
// may have lost its access, and its owner needs to know where to undo that.
type closings map[closing]map[string]closedPath

type closing struct {
	computer string
	failed   bool // the copies are still open
}

type closedPath struct {
	level privacy // that it should have
	since time.Time
}

// note records the result if the mode change of l closes it. author is the computer that has asked for that, or "".
func (c closings) note(l local, author string) {
	limit := l.modeChange.limit
	if limit == privacyUnknown || author == "" {
		return
	}

	key := closing{computer: author, failed: limit.exceeds(l.access)}
	if c[key] == nil {
		c[key] = make(map[string]closedPath)
	}
	c[key][l.Path] = closedPath{level: limit, since: time.Now()}
}

// notice describes the closings, or returns "".
func (c closings) notice(x *index) (string, error) {
	var sentences []string
	for key, paths := range c {
		names, err := key.findCurrent(x, paths)
		if err != nil {
			return "", err
		}
		if len(names) > 0 {
			sentences = append(sentences, key.describe(names))
		}
	}
	slices.Sort(sentences)
	return strings.Join(sentences, ". "), nil
}

// findCurrent returns the first two of paths of which c is still true. It removes those that it skips.
func (c closing) findCurrent(x *index, paths map[string]closedPath) (names []string, err error) {
	for _, name := range slices.Sorted(maps.Keys(paths)) {
		f, err := x.file(name)
		if err != nil {
			return nil, err
		}

		p := paths[name]
		isOpen := p.level.exceeds(f.access)
		if f.base.Kind == kindNone || isOpen != c.failed || time.Since(p.since) > closingsTime {
			delete(paths, name)
			continue
		}

		names = append(names, name)
		if len(names) == 2 {
			break
		}
	}
	return names, nil
}

func (c closing) describe(names []string) string {
	paths := escape.Quote(names[0])
	if len(names) > 1 {
		paths += " and more"
	}

	if c.failed {
		return fmt.Sprintf("Other accounts can still use %s here, despite a chmod on %s; run chmod here as the owner", paths, c.computer)
	}
	return fmt.Sprintf("Other accounts have lost their access to %s because of a change on %s; to undo that, run chmod there or here", paths, c.computer)
}
