package foldersync

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// modelRules are the texts of the ignore files in a model with the fault ignores.
var modelRules = files{ignoreName: "/shared secrets/\n", localIgnoreName: "/local secrets/\n"}

// isPrivatePath reports whether a path is an ignore file, or one of the modelRules excludes it.
func isPrivatePath(name string) bool { return isIgnoreLike(name) || strings.Contains(name, " secrets") }

// writeRules gives each computer the rules, and files that they exclude.
func (m *model) writeRules() {
	m.computers[0].apply(modelRules)
	for _, c := range m.computers {
		c.apply(files{localIgnoreName: modelRules[localIgnoreName]})
		m.sync(c)
		m.writeSecrets(c)
	}
}

func (m *model) writeSecrets(c *machine) {
	for _, dir := range []string{"shared secrets", "local secrets"} {
		name := fmt.Sprint(dir, "/", m.random.IntN(3))
		content := fmt.Sprint("secret ", len(m.secrets))
		c.apply(files{name: content})
		m.secrets = append(m.secrets, content)
	}
}

// disturbRules deletes or empties an ignore file, puts it back, or adds excluded files.
func (m *model) disturbRules() {
	c := m.computers[m.random.IntN(3)]
	name := []string{ignoreName, localIgnoreName}[m.random.IntN(2)]
	texts := []string{gone, gone, "", "\n", modelRules[name], modelRules[name]}
	c.apply(files{name: texts[m.random.IntN(len(texts))]})
	m.writeSecrets(c)
}

// isRulesNotice reports whether a problem only says that vanished rules still apply.
func isRulesNotice(c *machine, p Problem) bool {
	return p.Message == keptNotice || p.Message == formerNotice || isPrivatePath(p.Path) && errors.Is(c.queue.problems[p.Path], errDoubtful)
}

// checkSecrets fails if the relay has the name or the content of an excluded file.
func (m *model) checkSecrets(c *machine) {
	check(m.t, c.db.versionsAfter(0, func(v record, _ uint64) error {
		if isPrivatePath(v.Path) && !isIgnoreFile(v.Path) {
			m.t.Fatalf("the log has the excluded path %s", v.Path)
		}
		return nil
	}))

	for _, content := range m.secrets { // a blob can hold content that no version names
		uploaded, err := c.db.hasChunks(recordOf(content), nil)
		check(m.t, err)
		if uploaded {
			m.t.Fatalf("the excluded content %q is on the relay", content)
		}
	}
}

// withoutPrivate removes the ignore files and the excluded files, which differ between computers.
func withoutPrivate(found files) files {
	maps.DeleteFunc(found, func(name, _ string) bool { return isPrivatePath(name) })
	return found
}

// moveFormerRulesLast keeps a slow move from removing the former rules before the marker. A
// running sync cannot tell that from their deletion, which lifts them.
func moveFormerRulesLast(names []string) []string {
	if i := slices.Index(names, formerIgnoreName); i >= 0 {
		return append(slices.Delete(names, i, i+1), formerIgnoreName)
	}
	return names
}
