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
	field   *condition
	best    nameFit // among the fields of the current record
	several bool    // the name fits more than one of these fields
	used    bool    // some record had a value

	ambiguous func(name, used, other string) // nil after its call
}

// nameFit says how well a column's name fits the path of a field.
type nameFit uint8

const (
	fitsNot     nameFit = iota
	fitsEnd             // the path ends with the name
	fitsFolded          // the path is the name in another letter case
	fitsExactly         // the path is the name
)

// prefers reports whether f fits the column better than the earlier fields of its record.
func (c *chosenColumn) prefers(f field) bool {
	fit := fitsExactly
	isValue := !f.inList || c.field.walker.indexes
	if !isValue || string(f.name()) != c.field.name {
		named, whole := c.field.isNamed(f)
		if !named {
			return false
		}

		fit = fitsEnd
		if whole {
			fit = fitsFolded
		}
	}

	c.several = c.best != fitsNot
	isBetter := fit > c.best
	c.best = max(c.best, fit)
	return isBetter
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

// fillChosen sets the cells of t.only. It walks d once for the plain names, and once for the names
// that have the index of a list.
func (t *table) fillChosen(d document) {
	if d.syntax == syntaxBinary {
		return
	}

	for _, indexes := range [...]bool{false, true} {
		if !slices.ContainsFunc(t.only, func(c chosenColumn) bool { return c.field.walker.indexes == indexes }) {
			continue
		}

		t.walker.indexes = indexes
		t.walker.walk(d, func(f field) bool {
			for i := range t.only {
				if c := &t.only[i]; c.field.walker.indexes == indexes && c.prefers(f) {
					t.cells[i] = t.cells[i][:0]
					if !f.null && (indexes || !f.inList) {
						t.cells[i] = appendCell(t.cells[i], f.value)
					}
				}
			}
			return true
		})
	}

	for i := range t.only {
		c := &t.only[i]
		if c.best == fitsEnd && c.several && c.ambiguous != nil {
			c.reportPaths(d)
		}
		c.best = fitsNot
		c.several = false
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
