package eventscmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"hearth/app/internal/terminal"
	"hearth/relay/browse"
)

// printStats prints the numbers of a field.
func (p *printer) printStats(ctx context.Context, r *browse.Reader, q browse.Query, field string) error {
	rows, err := r.Stats(ctx, q, field, func(_, _ uint64) {})
	if err != nil {
		return err
	}

	p.records += uint64(len(rows))
	switch {
	case p.csv:
		return browse.WriteStats(&p.lines, browse.CSV, field, rows)
	case p.json:
		return browse.WriteStats(&p.lines, browse.JSONLines, field, rows)
	case len(rows) == 0:
		return nil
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

	printRow("GROUP", "PERIOD", strings.ToUpper(strings.Join(browse.StatsTitles[:], "\t")))
	for _, row := range rows {
		numbers := browse.StatsTexts(row.Stats)
		printRow(cmp.Or(row.Group.Value, "-"), q.Per.Label(row.Period), strings.Join(numbers[:], "\t"))
	}
	_ = table.Flush() // p.out keeps the error
	return p.out.Flush()
}
