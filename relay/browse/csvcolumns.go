package browse

import (
	"bufio"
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

	// Only omits all other fields. A record without such a path then supplies the shallowest field whose
	// path ends with the name, so temperature also stands for data.temperature. A tie is an error, and so
	// are two paths within one type, unless one of them is the name itself.
	Only bool

	// Empty, if set with Only, receives each name for which no match had a value.
	Empty func(name string)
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

// heldBytes is the size of the first rows that wait in memory, because an ambiguous name discards them.
const heldBytes = 1 << 20

// chosenColumn is a column of a table with [Columns.Only].
type chosenColumn struct {
	field  *condition
	choice        // among the fields of the current record
	used   bool   // some record had a value
	hidden string // the first other path that the whole path has kept out

	paths map[string]string // the path of the values so far, by the type of their records
}

// fit is like [condition.fit], but a text of any kind is the field "value".
func (c *chosenColumn) fit(f field) nameFit {
	if len(f.path) == 0 && !f.inList && c.field.name == string(bareName) {
		return fitsExactly
	}
	return c.field.fit(f)
}

// check returns an error if the current record's cell would mix two fields in the column. If the name is
// the whole path of that type's values, it clears the cell instead.
func (c *chosenColumn) check(recordType []byte, cell *[]byte) error {
	path, known := c.paths[string(recordType)]
	if path == c.field.name && c.best != fitsExactly {
		if len(*cell) > 0 && c.hidden == "" {
			c.hidden = shortenPath(c.path)
		}
		*cell = (*cell)[:0]
	} else if tie := c.tie(c.field.name); tie != nil {
		return &ambiguousError{*tie}
	}
	if len(*cell) == 0 {
		return nil
	}

	c.used = true
	if !known && len(c.paths) < maxGroups {
		c.paths[string(recordType)] = string(c.path)
	}
	if known && path != string(c.path) {
		return newAmbiguousError(c.field.name, shortenPath([]byte(path)), shortenPath(c.path))
	}
	return nil
}

// choose adds the first columns to an empty table.
func (t *table) choose(c Columns) {
	for _, name := range c.Names {
		if c.Only {
			t.only = append(t.only, chosenColumn{field: newCondition(term{name: name, operator: "="})})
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

	t.recordType = t.recordType[:0]
	for _, indexes := range [...]bool{false, true} {
		if !slices.ContainsFunc(t.only, func(c chosenColumn) bool { return c.field.walker.indexes == indexes }) {
			continue
		}

		t.walker.indexes = indexes
		t.walker.walk(d, func(f field) bool {
			if f.isType() {
				t.recordType = append(t.recordType[:0], f.value...)
			}
			for i := range t.only {
				if c := &t.only[i]; c.field.walker.indexes == indexes && c.prefers(f, c.fit(f)) {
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
		if t.ambiguity == nil {
			t.ambiguity = t.only[i].check(t.recordType, &t.cells[i])
		}
		t.only[i].reset()
	}
}

// saveChosen writes a table with [Columns.Only] in one pass, because its header is known. It starts
// again if an ambiguous name is a whole path, unless it has written rows already.
func (r *Reader) saveChosen(ctx context.Context, out io.Writer, t *table, empty func(string), q Query, progress func(done, total uint64)) (uint64, error) {
	held := bufio.NewWriterSize(out, heldBytes)
	count, written, err := r.writeChosen(ctx, held, t, q, progress)
	for err != nil && written == held.Buffered() && r.resolve(ctx, &q, err) {
		held.Reset(out)
		count, written, err = r.writeChosen(ctx, held, t, q, progress)
	}
	if err != nil {
		return count, err
	}

	for i, c := range t.only {
		if !c.used && count > 0 && empty != nil {
			empty(t.names[i])
		}
		if c.hidden != "" {
			q.warnOfWholePath(t.names[i], c.hidden)
		}
	}
	return count, held.Flush()
}

// writeChosen is one attempt of saveChosen. It also returns the number of bytes that it has written.
func (r *Reader) writeChosen(ctx context.Context, out io.Writer, t *table, q Query, progress func(done, total uint64)) (count uint64, written int, err error) {
	t.ambiguity = nil
	for i, c := range t.only {
		c.field.wholePath = slices.Contains(q.wholePaths, c.field.name)
		t.only[i] = chosenColumn{field: c.field, paths: make(map[string]string)}
	}

	written, err = out.Write(t.header())
	if err != nil {
		return 0, written, err
	}
	count, err = r.writeLines(ctx, out, q, progress, func(line []byte, record Record) ([]byte, error) {
		if record.State == Unreadable && r.Unlocked() && q.Skipped != nil { // no column shows the state
			q.Skipped(record.Position)
		}

		line, err := t.appendRow(line, record)
		if err == nil {
			written += len(line)
		}
		return line, err
	})
	return count, written, err
}
