package browse

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
)

// hintRecords is the number of large numbers among which a hint looks for a Unix time.
const hintRecords = 10

// After a name, these tests hold if the field has a value, a date or a number.
const (
	anyValue  = `!="\u0000"`
	anyDate   = ">=0000-01-01"
	anyNumber = ">=-1e300"
)

// Hint returns advice for a query without matches, or "". Beyond [SearchHint], it searches the stream
// for the values that each term could test. The advice is safe to display.
func (r *Reader) Hint(ctx context.Context, q Query) string {
	if slip := cmp.Or(findSlip(foreignSlips, q.Search), SearchWarning(q.Search)); slip != "" {
		return slip
	}

	var hints []string
	for _, t := range parseSearch(q.Search).terms {
		mayNameEnvelope := t.member && r.events
		if t.operator == "" || mayNameEnvelope {
			continue
		}
		if hint := r.fieldHint(ctx, q, newCondition(t)); hint != "" && !slices.Contains(hints, hint) {
			hints = append(hints, hint)
		}
	}

	if len(hints) == 0 || r.lacks(ctx, q, "") {
		return SearchHint(q.Search)
	}
	return escape.TerminalLine(strings.Join(hints, " "))
}

// fieldHint says why no record of q has a value that c could test, or returns "".
func (r *Reader) fieldHint(ctx context.Context, q Query, c *condition) string {
	if c.isDate {
		if zeros, ok := r.findUnixUnit(ctx, q, c); ok {
			return fmt.Sprintf("The field %s holds Unix times: instead of %s, write %s.", c.name, c.typed, c.unixTerm(zeros))
		}
	}

	name := `"` + c.name + `"`
	switch {
	case r.lacks(ctx, q, name+anyValue):
		if c.typed != q.Search && !r.lacks(ctx, q, c.typed) { // it holds as a phrase, so the cause lies elsewhere
			return ""
		}
		return fmt.Sprintf("The search found no entry with the field %s.", c.name)
	case c.isDate && r.lacks(ctx, q, name+anyDate):
		return fmt.Sprintf("The search found no entry with a date such as 2027-01-31 in the field %s.", c.name)
	case c.numeric && c.orders() && r.lacks(ctx, q, name+anyNumber):
		return fmt.Sprintf("The search found no entry with a number in the field %s; a value with a unit, such as 15ms, is text.", c.name)
	default:
		return ""
	}
}

// lacks reports whether q has no match with another search. After an error, it reports false.
func (r *Reader) lacks(ctx context.Context, q Query, search string) bool {
	return r.isEmpty(ctx, q.probe(search, 1))
}

// LacksMatches reports whether q has no match, before any grouping or comparing. With a field, it
// reports whether no match has that field. After an error, it reports false.
func (r *Reader) LacksMatches(ctx context.Context, q Query, field string) bool {
	probe := q.probe(q.Search, 1)
	probe.Text = q.Text
	if field != "" {
		probe.Search = JoinSearches([]string{q.Search, quote(field) + anyValue})
	}
	return r.isEmpty(ctx, probe)
}

func (r *Reader) isEmpty(ctx context.Context, q Query) bool {
	for page, err := range r.Pages(ctx, q) {
		if err != nil || len(page.Records) > 0 {
			return false
		}
	}
	return true
}

// probe returns a query for the newest matches of another search, among the records that q searches.
func (q Query) probe(search string, limit int) Query {
	return Query{
		Search: search, Types: q.Types, Actor: q.Actor,
		Since: q.Since, Until: q.Until, After: q.After, Before: q.Before,
		Backward: true, Limit: limit, Preview: true,
	}
}

// findUnixUnit applies [condition.unixUnit] to about the newest [admin.MaxScan] positions of q.
func (r *Reader) findUnixUnit(ctx context.Context, q Query, c *condition) (zeros int, ok bool) {
	largeNumbers := q.probe(formatTerm(c.name, ">=", "1e9"), hintRecords)
	for page, err := range r.Pages(ctx, largeNumbers) {
		for _, record := range page.Records {
			if zeros, ok := c.unixUnit(record.document()); ok {
				return zeros, true
			}
		}
		if err != nil || page.Done >= admin.MaxScan {
			break
		}
	}
	return 0, false
}

// unixUnit reports whether the term's field holds a Unix time between 2001 and 2286. Its unit is
// a second divided by 10^zeros.
func (c *condition) unixUnit(d document) (zeros int, ok bool) {
	const secondDigits = 10
	c.visitValue(d, func(f field, _ bool) {
		n, _ := parseDecimal(f.value)
		zeros = int(n.exponent) - secondDigits
		isUnit := zeros >= 0 && zeros <= 9 && zeros%3 == 0
		ok = n.sign > 0 && isUnit
	})
	return zeros, ok
}

// unixTerm returns the term with its date as a Unix time. A date without a zone is local.
func (c *condition) unixTerm(zeros int) string {
	clock := c.date.clock
	operator := c.operator
	if atMidnight, ok := map[string]string{">": ">=", "<=": "<"}[operator]; ok && !c.date.hasTime {
		clock = clock.AddDate(0, 0, 1) // these two operators compare with the end of the day
		operator = atMidnight
	}

	at := time.Date(clock.Year(), clock.Month(), clock.Day(), clock.Hour(), clock.Minute(), clock.Second(), 0, time.Local)
	if c.date.hasZone {
		at = clock.Add(-c.date.offset)
	}
	return formatTerm(c.name, operator, strconv.FormatInt(at.Unix(), 10)+strings.Repeat("0", zeros))
}
