package browse

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
)

// hintRecords is the number of large numbers among which a hint looks for a Unix time.
const hintRecords = 10

// UnixTimeHint returns advice for a query without matches, if it compares a date with a field
// whose newest values include a Unix time. Otherwise, and after an error, it returns "".
// The advice is safe to display.
func (r *Reader) UnixTimeHint(ctx context.Context, q Query) string {
	var hints []string
	for _, t := range parseSearch(q.Search).terms {
		c := newCondition(t)
		if !c.isDate {
			continue
		}
		if zeros, ok := r.findUnixUnit(ctx, q, c); ok {
			hints = append(hints, fmt.Sprintf("The field %s holds Unix times: instead of %s, write %s.", t.name, t.typed, c.unixTerm(zeros)))
		}
	}
	return escape.TerminalLine(strings.Join(hints, " "))
}

// findUnixUnit applies [condition.unixUnit] to about the newest [admin.MaxScan] positions of q.
func (r *Reader) findUnixUnit(ctx context.Context, q Query, c *condition) (zeros int, ok bool) {
	largeNumbers := Query{
		Search: formatTerm(c.name, ">=", "1e9"), Types: q.Types, Actor: q.Actor,
		Since: q.Since, Until: q.Until, After: q.After, Before: q.Before,
		Backward: true, Limit: hintRecords, Preview: true,
	}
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
