package sqlite

import (
	"cmp"
	"slices"

	"hearth/relay/store"
)

// recentFactor is the number of newest rows that a listing of all streams tries for each wanted row.
const recentFactor = 16

const (
	// inSpace matches the space p by name. The empty name matches all spaces.
	inSpace = "? IN (p.name, '')"

	streamByName = "(SELECT s.key FROM space p JOIN stream s ON s.space = p.key WHERE p.name = ? AND s.name = ? AND s.head > 0)"
	ruleByName   = "(SELECT r.key FROM space p JOIN rule r ON r.space = p.key WHERE p.name = ? AND r.name = ?)"
	rulesByName  = "(SELECT r.key FROM space p CROSS JOIN rule r ON r.space = p.key WHERE " + inSpace + " AND r.name = ?)"
)

// listing selects the newest runs or dead letters. Their numbers increase across all streams.
type listing struct {
	table   string // firing or letter, which the conditions call f
	index   string // starts with the stream
	partial string // the condition of a partial index
	sparse  bool   // few rows match, so the newest rows are not worth a try

	ref   store.Ref // without a name, all streams of the space; without a space, all streams
	rule  string    // empty for all rules
	where string    // further conditions, each after an AND
	args  []any     // their parameters: strings and int64s
}

// and returns l with a further condition.
func (l listing) and(condition string, args ...any) listing {
	l.where += " AND " + condition
	l.args = append(slices.Clip(l.args), args...)
	return l
}

// numbers returns the numbers of at most limit matching rows below before, newest first.
//
// No index spans the streams. For all streams, it therefore first tries the table's newest rows,
// which mostly fill the page. Otherwise it seeks in each stream that can have a match. SQLite
// leaves a stream at the first row that is too old for the page.
func (l listing) numbers(conn *connection, before uint64, limit int) ([]uint64, error) {
	l.partial = cmp.Or(l.partial, "true")
	l = l.and(l.partial+" AND f.number < ?", upperBound(before))
	indexed := "INDEXED BY " + l.index

	isRule := "= " + ruleByName
	if l.ref.Space == "" {
		isRule = "IN " + rulesByName // slower
	}

	switch {
	case l.ref.Name != "":
		if l.rule != "" {
			l = l.and("f.rule "+isRule, l.ref.Space, l.rule)
		}
		return l.and("f.stream = "+streamByName, l.ref.Space, l.ref.Name).query(conn, indexed, limit)
	case l.rule != "":
		return l.and("(f.stream, f.rule) IN (SELECT stream, rule FROM progress WHERE rule "+isRule+")", l.ref.Space, l.rule).query(conn, indexed, limit)
	case !l.sparse:
		recent := l.and("f.number > (SELECT max(number) FROM "+l.table+" WHERE number < ?) - ?", upperBound(before), recentFactor*int64(limit))
		recent = recent.and("EXISTS (SELECT 1 FROM stream s JOIN space p ON p.key = s.space WHERE s.key = f.stream AND "+inSpace+")", l.ref.Space)
		list, err := recent.query(conn, "NOT INDEXED", limit)
		if err != nil || len(list) == limit {
			return list, err
		}
	}

	next := "(SELECT min(stream) FROM " + l.table + " " + indexed + " WHERE " + l.partial + " AND stream > seen.key)"
	streams := `(WITH RECURSIVE seen (key) AS (SELECT 0 UNION ALL SELECT ` + next + ` FROM seen WHERE key IS NOT NULL)
		SELECT s.key FROM seen CROSS JOIN stream s ON s.key = seen.key CROSS JOIN space p ON p.key = s.space WHERE ` + inSpace + `)`
	return l.and("f.stream IN "+streams, l.ref.Space).query(conn, indexed, limit)
}

func (l listing) query(conn *connection, index string, limit int) (list []uint64, err error) {
	p := bind(conn.Prep("SELECT f.number FROM " + l.table + " f " + index + " WHERE true" + l.where + " ORDER BY f.number DESC LIMIT ?+0"))
	for _, arg := range l.args {
		if text, ok := arg.(string); ok {
			p.text(text)
		} else {
			p.int(arg.(int64))
		}
	}

	err = p.int(int64(limit)).each(func(c *columns) bool {
		list = append(list, c.uint())
		return true
	})
	return list, err
}
