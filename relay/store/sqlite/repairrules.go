package sqlite

import (
	"encoding/json"
	"slices"

	"zombiezen.com/go/sqlite"

	"hearth/relay/archive"
)

// definition is a line in the file of lost rules, schedules and event types.
type definition struct {
	Kind     string          `json:"kind"` // the name of its table
	Space    string          `json:"space"`
	Name     string          `json:"name"`
	Version  uint64          `json:"version,omitzero"`
	Archived bool            `json:"archived,omitzero"`
	Spec     json.RawMessage `json:"definition"`
}

// appendDefinition adds the definition in a backup's record, if it has one.
func appendDefinition(list []definition, record archive.Record) []definition {
	switch c := record.Carried; {
	case record.Type != nil:
		return append(list, definition{Kind: "event_type", Space: record.Type.Space, Name: record.Type.Name, Spec: slices.Clone(record.Type.Schema)})
	case c != nil && c.Schedule != nil:
		return append(list, definition{Kind: "schedule", Space: c.Schedule.Space, Name: c.Schedule.Name, Spec: c.Schedule.Spec})
	case c != nil && c.Rule != nil:
		r := c.Rule
		return append(list, definition{Kind: "rule", Space: r.Space, Name: r.Name, Version: r.Version, Archived: r.Archived, Spec: r.Spec})
	default:
		return list
	}
}

// specJSON is the definition in a row of the table version, or an empty object if it is altered.
const specJSON = "iif(json_valid(CAST(spec AS TEXT)), CAST(spec AS TEXT), '{}')"

// dropLostRules removes each rule that may lack a version, since that version may have turned it off.
func (j *repairJob) dropLostRules() error {
	if j.damaged["rule"] { // each version repeats its rule's row
		err := j.exec("REPLACE INTO rule SELECT rule, space, " + specJSON + " ->> 'name' AS name FROM version WHERE octet_length(name) BETWEEN 1 AND 400")
		if err != nil {
			return err
		}
	}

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
		whole := count > 0 && count == d.Version && d.Space != ""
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
	return j.execAll(
		"DELETE FROM version WHERE rule NOT IN (SELECT key FROM rule)",
		"UPDATE version SET space = (SELECT space FROM rule WHERE key = version.rule)",
	)
}

// saveLostDefinitions writes the latest known version of each lost definition, from the damaged
// database or the newest backup.
func (j *repairJob) saveLostDefinitions() error {
	candidates := j.lostRules
	if len(j.backups) > 0 {
		candidates = append(candidates, j.backups[0].definitions...)
	}

	// Where no row is lost, the owner has deleted what only the backup has.
	mayBeLost := map[string]bool{"rule": j.damaged["version"], "schedule": j.damaged["schedule"], "event_type": j.damaged["event_type"]}

	var lost []definition
	for _, d := range candidates {
		kept, err := j.exists("SELECT 1 FROM "+d.Kind+" d JOIN space p ON p.key = d.space WHERE p.name = ? AND d.name = ?", d.Space, d.Name)
		if err != nil {
			return err
		}
		if kept || !mayBeLost[d.Kind] {
			continue
		}

		i := slices.IndexFunc(lost, func(l definition) bool { return l.Name == d.Name && l.Space == d.Space && l.Kind == d.Kind })
		if i < 0 {
			lost = append(lost, d)
		} else if d.Version >= lost[i].Version {
			lost[i] = d
		}
	}

	out := json.NewEncoder(j.Rules)
	out.SetEscapeHTML(false)
	for _, d := range lost {
		if d.Kind != "event_type" {
			j.report.LostRules = append(j.report.LostRules, d.Name)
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
