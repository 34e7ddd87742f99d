package browse

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"

	"hearth/relay/admin"
)

// maxRangeScans limits the scans of a range, which shows nothing until it is complete.
const maxRangeScans = 8

var errLongRange = errors.New("the range needs too many scans")

// rangeTask reduces one range of a summary in up to maxRangeScans forward scans.
type rangeTask struct {
	pager  pager // a copy, because tasks run at the same time
	query  admin.ReduceQuery
	newest *rowCache

	aggregate
	found   Found // in forward order
	changes []admin.ReducedChange
	scans   int
}

// run returns a panic as an error, because the window cannot recover in the task's goroutine.
func (t *rangeTask) run(ctx context.Context) (err error) {
	defer func() {
		if value := recover(); value != nil {
			slog.Error("recovered from a panic in a scan", "panic", value, "stack", string(debug.Stack()))
			err = fmt.Errorf("internal error: %v", value)
		}
	}()

	q := t.query
	t.aggregate = newAggregate(q.Lines, q.Calendar)
	t.pager.last = q.Scan.Before - 1
	t.pager.actors = make(actorCache)
	t.pager.skipped = func(position uint64) { t.found.skipped = append(t.found.skipped, position) }

	for q.Scan.After < t.pager.last {
		if t.scans == maxRangeScans {
			return errLongRange
		}

		q.Lines = t.widths()
		result, err := t.reduce(ctx, q)
		if err != nil {
			return err
		}
		if err := t.add(ctx, result, q.Scan.After+1); err != nil {
			return err
		}

		q.Scan.After = result.Last
		t.scans++
	}
	return nil
}

// reduce runs one scan, in the relay if that is possible. The relay never learns the fields of an
// encrypted stream.
func (t *rangeTask) reduce(ctx context.Context, q admin.ReduceQuery) (admin.Reduction, error) {
	r := t.pager.reader
	relay, ok := r.source.(admin.Reducer)
	if !ok || r.Unlocked() {
		return t.reduceHere(ctx, q)
	}

	result, err := relay.Reduce(ctx, q)
	if err != nil {
		return result, err
	}
	return result, t.check(q, result)
}

func (t *rangeTask) check(q admin.ReduceQuery, result admin.Reduction) error {
	if len(result.Lines) > MaxLines {
		return fmt.Errorf("invalid response from the relay: a chart has %d lines", len(result.Lines))
	}
	return t.pager.check(q.Scan, admin.ScanResult{Identity: result.Identity, Head: result.Head, Last: result.Last})
}

// reduceHere fetches the matches of one scan, which the source has checked, and reduces them.
func (t *rangeTask) reduceHere(ctx context.Context, q admin.ReduceQuery) (admin.Reduction, error) {
	reducer, err := NewReducer(admin.Stream{}, q)
	if err != nil {
		return admin.Reduction{}, err
	}
	scan, err := t.pager.scanOnce(ctx, q.Scan)
	if err != nil {
		return admin.Reduction{}, err
	}

	for _, m := range scan.Matches {
		if err := ctx.Err(); err != nil {
			return admin.Reduction{}, err
		}
		record, err := t.pager.decode(ctx, m, !reducer.readsFields())
		if err != nil {
			return admin.Reduction{}, err
		}
		if t.pager.accepts(&record) {
			reducer.addRecord(record)
		}
	}

	reducer.Finish()
	for _, m := range scan.Matches {
		reducer.fill(m.Position, func() admin.ScanMatch { return cloneMatch(m) })
	}

	result := reducer.Result()
	result.Last = scan.Last
	return result, nil
}

// add merges the result of a scan that started at the position first.
func (t *rangeTask) add(ctx context.Context, result admin.Reduction, first uint64) (err error) {
	if result.Ambiguity != nil {
		return &ambiguousError{*result.Ambiguity}
	}

	mergeOmitted(&t.skipped, result.Skipped)
	mergeOmitted(&t.invalid, result.Invalid)
	for key, g := range result.Groups {
		group := Group{Key: key, Count: g.Count, Charted: g.Charted}
		if g.Row != nil {
			group.Newest = g.Row.Position
			t.newest.put(key, *g.Row)
		}
		if err := t.addGroup(group); err != nil {
			return err
		}
		t.addTimeline(key, g.Timeline)
	}
	if err := t.checkPeriods(); err != nil {
		return err
	}
	for key, line := range result.Lines {
		t.addLine(key, line)
	}

	t.changes = append(t.changes, result.Changes...)
	if t.query.Changes == "" { // only the summary can tell which changes remain
		t.found.Positions = appendBits(t.found.Positions, result.Listed, first)
	}
	t.found.Rows, err = t.appendPreviews(ctx, t.found.Rows, result.Rows, t.query.Rows)
	if err != nil {
		return err
	}
	t.found.Samples, err = t.appendPreviews(ctx, t.found.Samples, result.Samples, t.query.Samples)
	return err
}

// appendPreviews appends the decoded matches, and returns the last limit records.
func (t *rangeTask) appendPreviews(ctx context.Context, records []Record, matches []admin.ScanMatch, limit int) ([]Record, error) {
	for _, m := range matches {
		record, err := t.pager.decode(ctx, m, true)
		if err != nil {
			return nil, err
		}
		records = append(records, record.preview())
	}
	return lastN(records, limit), nil
}
