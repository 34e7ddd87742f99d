package browse

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
)

// nameFit says how well a name fits the path of a field. The greater fit wins.
type nameFit int

const (
	fitsNot     nameFit = 0
	fitsLoosely nameFit = 1                 // the field supplies no value, so two such fields are no tie
	fitsEnd     nameFit = math.MaxInt32 - 2 // the path ends with the name; less for a deeper field
	fitsFolded  nameFit = fitsEnd + 1       // the path is the name in another letter case, or a list
	fitsExactly nameFit = fitsEnd + 2
)

// fit rates a field for a column or a group, where the shallowest field wins.
func (c *condition) fit(f field) nameFit {
	named, whole := c.isNamed(f)
	isValue := !f.inList || c.walker.indexes
	switch {
	case !named:
		return fitsNot
	case whole && isValue && string(f.name()) == c.name:
		return fitsExactly
	case c.wholePath:
		return fitsNot
	case whole:
		return fitsFolded
	case isValue:
		return fitsEnd - nameFit(f.depth)
	default:
		return fitsLoosely
	}
}

// choice finds the field of one document that a name fits best.
type choice struct {
	best  nameFit
	path  []byte
	rival string // another path with the best fit
}

func (c *choice) reset() {
	c.best = fitsNot
	c.rival = ""
}

// prefers reports whether f fits better than the earlier fields.
func (c *choice) prefers(f field, fit nameFit) bool {
	if fit > c.best {
		c.best = fit
		c.path = append(c.path[:0], f.name()...)
		c.rival = ""
		return true
	}

	if fit == c.best && fit > fitsLoosely && c.rival == "" && !bytes.Equal(f.name(), c.path) {
		c.rival = shortenPath(f.name())
	}
	return false
}

// tie returns the two best paths, or nil if one field has won.
func (c *choice) tie(name string) *admin.Ambiguity {
	if c.rival == "" {
		return nil
	}
	return &admin.Ambiguity{Name: name, Paths: [2]string{shortenPath(c.path), c.rival}}
}

func shortenPath(path []byte) string { return escape.Abbreviate(string(path), maxPathLen) }

// ambiguousError reports that a short name fits two different fields.
type ambiguousError struct{ admin.Ambiguity }

func newAmbiguousError(name, first, second string) error {
	return &ambiguousError{admin.Ambiguity{Name: name, Paths: [2]string{first, second}}}
}

func (e *ambiguousError) Error() string {
	return fmt.Sprintf("the name %s fits both %s and %s", escape.Quote(e.Name), escape.Quote(e.Paths[0]), escape.Quote(e.Paths[1]))
}

// Hint returns the remedy.
func (e *ambiguousError) Hint() string {
	if slices.Contains(e.Paths[:], e.Name) { // it is too late for resolve
		return "the output has values of both fields; select the entries of one field with a search"
	}
	return "write the whole path of the field that you mean"
}

// isShort reports whether a name of q may be the end of a path, and so can be ambiguous.
func (q *Query) isShort(name string) bool {
	return q.ShortNames && name != "" && !slices.Contains(q.wholePaths, name)
}

// resolve reports whether q should run again after err. That is the case if the ambiguous name is the
// whole path of a field in some match, because no other name could choose that field.
func (r *Reader) resolve(ctx context.Context, q *Query, err error) (again bool) {
	e, ok := errors.AsType[*ambiguousError](err)
	if !ok || !q.isShort(e.Name) {
		return false
	}
	if !slices.Contains(e.Paths[:], e.Name) && !r.hasPath(ctx, *q, e.Name) {
		return false
	}

	q.wholePaths = append(slices.Clip(q.wholePaths), e.Name)
	other := e.Paths[0]
	if other == e.Name {
		other = e.Paths[1]
	}
	q.warnOfWholePath(e.Name, other)
	return true
}

func (q *Query) warnOfWholePath(name, other string) {
	q.warn(fmt.Sprintf("%s is taken as a whole path, although it also fits %s", escape.Quote(name), escape.Quote(other)))
}

// hasPath reports whether some match of q has a field with this whole path. After an error, it reports false.
func (r *Reader) hasPath(ctx context.Context, q Query, path string) bool {
	head, err := r.head(ctx)
	if err != nil {
		return false
	}

	probe := q.probe(q.Search, 0)
	probe.Text = q.Text
	s := r.Summarize(probe, head)
	for s.oldest > 1 && len(s.timelines) == 0 {
		if _, err := s.Older(ctx, Round{Chart: path, NoLines: true}); err != nil {
			return false
		}
	}
	return len(s.timelines) > 0
}
