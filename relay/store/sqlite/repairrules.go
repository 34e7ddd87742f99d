package sqlite

import (
	"bytes"
	"encoding/json"
	"slices"

	"zombiezen.com/go/sqlite"

	"hearth/relay/store/archive"
)

// definition is a line in the file of lost rules, schedules and event types.
type definition struct {
	Kind     string          `json:"kind"` // the name of its table
	Space    string          `json:"space"`
	Name     string          `json:"name"`
	Version  uint64          `json:"version,omitzero"`
	Archived bool            `json:"-"`
	Spec     json.RawMessage `json:"definition"`
}

func (d definition) hasNameOf(other definition) bool {
	return d.Kind == other.Kind && d.Space == other.Space && d.Name == other.Name
}

// definitionIn returns the definition in a backup's record, if it has one.
func definitionIn(record archive.Record) (definition, bool) {
	switch c := record.Automation; {
	case record.Type != nil:
		return definition{Kind: "event_type", Space: record.Type.Space, Name: record.Type.Name, Spec: slices.Clone(record.Type.Schema)}, true
	case c != nil && c.Schedule != nil:
		return definition{Kind: "schedule", Space: c.Schedule.Space, Name: c.Schedule.Name, Spec: c.Schedule.Spec}, true
	case c != nil && c.Rule != nil:
		r := c.Rule
		return definition{Kind: "rule", Space: r.Space, Name: r.Name, Version: r.Version, Archived: r.Archived, Spec: r.Spec}, true
	default:
		return definition{}, false
	}
}

// specJSON is the definition in a row of the table version, or an empty object if it is altered.
const specJSON = "iif(json_valid(CAST(spec AS TEXT)), CAST(spec AS TEXT), '{}')"

// mendRules removes the rules that are not whole, and saves the lost definitions.
func (j *repairJob) mendRules() error {
	if j.damaged["rule"] { // each version repeats its rule's row
		err := j.exec("REPLACE INTO rule SELECT rule, space, " + specJSON + " ->> 'name' AS name FROM version WHERE octet_length(name) BETWEEN 1 AND 400")
		if err != nil {
			return err
		}
	}

	if err := j.dropLostRules(); err != nil {
		return err
	}
	if len(j.backups) > 0 && j.backups[0].class == backupAuthoritative {
		if err := j.backups[0].dropOutdated(); err != nil {
			return err
		}
	}

	err := j.execAll(
		"DELETE FROM version WHERE rule NOT IN (SELECT key FROM rule)",
		"UPDATE version SET space = (SELECT space FROM rule WHERE key = version.rule)",
	)
	if err != nil {
		return err
	}
	return j.saveLostDefinitions()
}

// dropLostRules removes each rule that may lack a version, since that version may have turned it off.
func (j *repairJob) dropLostRules() error {
	latest := make(map[int64]uint64)
	listed, err := j.old.query("SELECT rule, version FROM version INDEXED BY sqlite_autoindex_version_1", func(row *sqlite.Stmt) error {
		latest[row.ColumnInt64(0)] = uint64(row.ColumnInt64(1))
		return nil
	})
	if err != nil {
		return err
	}

	// A version with an altered key is missing from its rule.
	if err := j.dropRows("version", "rule NOT IN (SELECT key FROM rule)"); err != nil {
		return err
	}
	misnumbered, err := j.exists("SELECT 1 FROM version GROUP BY rule HAVING count(*) <> max(version)")
	if err != nil {
		return err
	}
	suspect := j.damaged["version"] || misnumbered

	var lost []int64
	err = j.each(`SELECT r.key, count(v.id), p.name, r.name, max(v.version), v.archived, v.spec
		FROM rule r LEFT JOIN space p ON p.key = r.space LEFT JOIN version v ON v.rule = r.key GROUP BY r.key`, func(c *columns) error {
		key := c.int()
		count := c.uint()
		d := definition{Kind: "rule", Space: c.text(), Name: c.text(), Version: c.uint(), Archived: c.bool(), Spec: c.blob()}
		whole := count > 0 && count == d.Version && d.Space != "" && json.Valid(d.Spec)
		current := !suspect || listed && latest[key] == d.Version
		if !whole || !current {
			lost = append(lost, key)
			j.lostRules = append(j.lostRules, d)
		}
		return nil
	})
	if err != nil {
		return err
	}

	for _, key := range lost {
		j.damaged["version"] = true
		if err := j.exec("DELETE FROM rule WHERE key = ?", key); err != nil {
			return err
		}
	}
	return nil
}

// dropOutdated removes the definitions that are older than those in a backup of the current timeline.
func (p *backupPass) dropOutdated() error {
	if err := p.dropOutdatedRules(); err != nil {
		return err
	}
	if !p.job.rolledBack && !p.job.lostCommits {
		return nil
	}

	if err := p.dropReplaced("schedule", "spec", p.Made.UnixMicro()); err != nil {
		return err
	}
	return p.dropReplaced("event_type", "schema", p.Made.UnixMilli())
}

// dropReplaced removes the rows of a table that the owner had changed or deleted before the backup.
// made is the time of the backup in the table's unit.
func (p *backupPass) dropReplaced(table, column string, made int64) error {
	j := p.job
	var replaced []definition
	err := j.each("SELECT p.name, d.name, d."+column+" FROM "+table+" d JOIN space p ON p.key = d.space WHERE d.changed_at < ?", func(c *columns) error {
		d := definition{Kind: table, Space: c.text(), Name: c.text(), Spec: c.blob()}
		i := slices.IndexFunc(p.definitions, d.hasNameOf)
		if i < 0 {
			j.report.DeletedAgain = append(j.report.DeletedAgain, d.Name)
		}
		if i < 0 || !bytes.Equal(d.Spec, p.definitions[i].Spec) {
			replaced = append(replaced, d)
		}
		return nil
	}, made)
	if err != nil {
		return err
	}

	for _, d := range replaced {
		if err := j.exec("DELETE FROM "+table+" WHERE name = ? AND space = (SELECT key FROM space WHERE name = ?)", d.Name, d.Space); err != nil {
			return err
		}
	}
	return nil
}

// dropOutdatedRules removes each rule that lacks a version which the backup has.
func (p *backupPass) dropOutdatedRules() error {
	j := p.job
	const ruleKey = "(SELECT r.key FROM rule r JOIN space p ON p.key = r.space WHERE p.name = ?1 AND r.name = ?2)"
	for _, d := range p.definitions {
		if d.Kind != "rule" {
			continue
		}

		kept, err := j.exists("SELECT 1 FROM version WHERE rule = "+ruleKey+" AND version = ?3", d.Space, d.Name, d.Version)
		if err != nil {
			return err
		}
		if kept {
			continue
		}

		j.noteLostRow("version")
		if err := j.exec("DELETE FROM rule WHERE key = "+ruleKey, d.Space, d.Name); err != nil {
			return err
		}
	}
	return nil
}

// saveLostDefinitions writes the latest known version of each lost definition, from the damaged
// database or the newest backup. It leaves out the archived rules.
func (j *repairJob) saveLostDefinitions() error {
	lost, err := j.lostDefinitions()
	if err != nil {
		return err
	}
	j.lostRules = slices.DeleteFunc(lost, func(d definition) bool { return d.Archived })

	out := json.NewEncoder(j.Rules)
	out.SetEscapeHTML(false)
	for _, d := range j.lostRules {
		if d.Kind == "event_type" {
			j.damaged[d.Kind] = true
		} else {
			j.report.LostRules = append(j.report.LostRules, d.Name)
		}
		if d.Kind == "rule" && j.FiresEnds(d.Spec) {
			j.report.StateRules = append(j.report.StateRules, d.Name)
		}
		if !json.Valid(d.Spec) {
			continue
		}
		if err := out.Encode(d); err != nil {
			return err
		}
	}
	return nil
}

func (j *repairJob) lostDefinitions() (lost []definition, err error) {
	candidates := j.lostRules
	if len(j.backups) > 0 {
		candidates = append(candidates, j.backups[0].definitions...)
		j.report.ListsAsOf = j.backups[0].Made
	}

	// Where no row is lost, the owner has deleted what only the backup has.
	wentBack := j.rolledBack || j.lostCommits
	mayBeLost := map[string]bool{
		"rule":       j.damaged["version"],
		"schedule":   j.damaged["schedule"] || wentBack,
		"event_type": j.damaged["event_type"] || wentBack,
	}

	for _, d := range candidates {
		kept, err := j.exists("SELECT 1 FROM "+d.Kind+" d JOIN space p ON p.key = d.space WHERE p.name = ? AND d.name = ?", d.Space, d.Name)
		if err != nil {
			return nil, err
		}
		if kept || !mayBeLost[d.Kind] {
			continue
		}

		i := slices.IndexFunc(lost, d.hasNameOf)
		if i < 0 {
			lost = append(lost, d)
		} else if d.Version >= lost[i].Version {
			lost[i] = d
		}
	}
	return lost, nil
}
