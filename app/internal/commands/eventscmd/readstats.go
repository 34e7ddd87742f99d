package eventscmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"hearth/app/internal/terminal"
	"hearth/relay/browse"
)

// printStats prints the numbers of a field.
func (p *printer) printStats(ctx context.Context, r *browse.Reader, q browse.Query, field string) (err error) {
	noProgress := func(_, _ uint64) {}
	if p.csv || p.json {
		format := browse.JSONLines
		if p.csv {
			format = browse.CSV
		}
		p.records, err = r.SaveStats(ctx, &p.lines, format, q, field, noProgress)
		return err
	}

	rows, err := r.Stats(ctx, q, field, noProgress)
	if err != nil || len(rows) == 0 {
		return err
	}
	p.records = uint64(len(rows))

	columns := len(browse.StatsTitles)
	if !slices.ContainsFunc(rows, func(row browse.StatsRow) bool { return row.Skipped > 0 }) {
		columns = browse.StatsSkipped
	}

	table := terminal.NewTable(p.out)
	printRow := func(group, period, numbers string) {
		if q.LatestBy != "" {
			fmt.Fprint(table, group, "\t")
		}
		if q.Per != "" {
			fmt.Fprint(table, period, "\t")
		}
		fmt.Fprintln(table, numbers)
	}

	printRow("GROUP", "PERIOD", strings.ToUpper(strings.Join(browse.StatsTitles[:columns], "\t")))
	for _, row := range rows {
		numbers := browse.StatsTexts(row.Numbers)
		for i, text := range numbers {
			numbers[i] = cmp.Or(text, "-")
		}
		printRow(cmp.Or(row.Group.Value, "-"), q.Per.Label(row.Period), strings.Join(numbers[:columns], "\t"))
	}
	_ = table.Flush() // p.out keeps the error
	return p.out.Flush()
}
