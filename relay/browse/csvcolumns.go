package browse

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"hearth/internal/base/escape"
)

// Columns chooses the columns of CSV that follow the four fixed columns.
type Columns struct {
	// Names are the whole paths of the fields that come first.
	Names []string

	// Only omits all other fields. A record without such a path then supplies the field that a
	// term with that name would test, so temperature also stands for data.temperature.
	Only bool

	// Empty, if set with Only, receives each name for which no match had a value.
	Empty func(name string)

	// Ambiguous, if set with Only, is called once for each name that fits several fields of one
	// match. It receives the path that fills the cell, and the next path.
	Ambiguous func(name, used, other string)
}

// Check returns an error if the names exceed their limits, or if a name is empty or repeated.
func (c Columns) Check() error {
	if len(c.Names) > maxColumns {
		return fmt.Errorf("got %d fields, but the limit is %d", len(c.Names), maxColumns)
	}

	for i, name := range c.Names {
		switch {
		case name == "":
			return errors.New("the name of a field is empty")
		case len(name) > maxPathLen:
			return fmt.Errorf("the name of a field is longer than %d bytes", maxPathLen)
		case slices.Contains(c.Names[:i], name):
			return fmt.Errorf("the field %s is named twice", escape.Quote(name))
		}
	}
	return nil
}

// chosenColumn is a column of a table with [Columns.Only].
type chosenColumn struct {
	field *condition
	found bool // the current record has the whole path
	used  bool // some record had a value

	ambiguous func(name, used, other string) // nil after its call
}

// reportPaths calls c.ambiguous if the column's name fits two paths in d. The elements of a list share a path.
func (c *chosenColumn) reportPaths(d document) {
	var used string
	c.field.walker.walk(d, func(f field) bool {
		switch named, _ := c.field.isNamed(f); {
		case !named || len(f.path) > maxPathLen:
		case used == "":
			used = string(f.path)
		case used != string(f.path):
			c.ambiguous(c.field.name, used, string(f.path))
			c.ambiguous = nil
		}
		return c.ambiguous != nil
	})
}

// choose adds the first columns to an empty table.
func (t *table) choose(c Columns) {
	for _, name := range c.Names {
		if c.Only {
			t.only = append(t.only, chosenColumn{field: newCondition(term{name: name, operator: "="}), ambiguous: c.Ambiguous})
		} else if t.events && name == "type" { // a fixed column
			continue
		}
		t.addColumn(name)
	}
}

// fillChosen sets the cells of t.only. An exact path wins, because a term ignores letter case.
func (t *table) fillChosen(d document) {
	if d.syntax == syntaxBinary {
		return
	}

	set := func(i int, f field, isValue bool) {
		t.cells[i] = t.cells[i][:0]
		if isValue && !f.null {
			t.cells[i] = appendCell(t.cells[i], f.value)
		}
	}
	t.walker.walk(d, func(f field) bool {
		if i := f.indexIn(t.names); i >= 0 && !t.only[i].found {
			t.only[i].found = true
			set(i, f, true)
		}
		return true
	})

	for i := range t.only {
		c := &t.only[i]
		if !c.found {
			several := c.field.visitValue(d, func(f field, isValue bool) { set(i, f, isValue) })
			if several && c.ambiguous != nil {
				c.reportPaths(d)
			}
		}
		c.found = false
		c.used = c.used || len(t.cells[i]) > 0
	}
}

// saveChosen writes a table with [Columns.Only] in one pass, because its header is known.
func (r *Reader) saveChosen(ctx context.Context, out io.Writer, t *table, empty func(string), q Query, progress func(done, total uint64)) (uint64, error) {
	if _, err := out.Write(t.header()); err != nil {
		return 0, err
	}
	count, err := r.writeLines(ctx, out, q, progress, func(line []byte, record Record) []byte {
		if record.State == Unreadable && r.Unlocked() && q.Skipped != nil { // no column shows the state
			q.Skipped(record.Position)
		}
		return t.appendRow(line, record)
	})
	if err != nil || count == 0 || empty == nil {
		return count, err
	}

	for i, c := range t.only {
		if !c.used {
			empty(t.names[i])
		}
	}
	return count, nil
}
