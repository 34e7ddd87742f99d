package backupcmd

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/dustin/go-humanize"

	"hearth/app/internal/config"
	"hearth/app/internal/terminal"
	"hearth/internal/base/wording"
	"hearth/internal/retention"
	"hearth/relay/admin"
)

// PrintSchedule prints a plan, and why its backups are kept.
func PrintSchedule(t io.Writer, all admin.Backups) {
	policy := admin.RetentionOf(all)
	if all.Every > 0 {
		fmt.Fprintf(t, "schedule\t%s to %s, keeping %v\n", config.FormatSchedule(all.Every, all.At), terminal.Printable(all.Folder), policy)
	} else {
		fmt.Fprintln(t, "schedule\tnone; use --every 24h or --at 03:00 with --incremental for daily backups")
	}

	printUncounted(t, all.Uncounted)

	if !policy.Periodic() || len(all.Kept) == 0 {
		return
	}
	if all.Every == 0 {
		fmt.Fprintf(t, "keeping\t%v\n", policy)
	}
	fmt.Fprintf(t, "backups\t%s; the oldest is from %s\n", countReasons(all.Kept), terminal.FormatTime(all.Kept[len(all.Kept)-1].Made))
}

// printUncounted names the newest damaged backup and the newest unrecorded backup, and counts the others.
func printUncounted(t io.Writer, backups []admin.Backup) {
	var damaged, unrecorded []string
	for _, b := range backups {
		if b.Damaged {
			damaged = append(damaged, b.Name)
		} else {
			unrecorded = append(unrecorded, b.Name)
		}
	}

	row := func(label string, names []string, meaning string) {
		if len(names) > 0 {
			fmt.Fprintf(t, "%s\t%s; %s\n", label, wording.ListFunc(names, 1, terminal.Printable), meaning)
		}
	}
	row("damaged", damaged, "a damaged backup does not count toward the plan")
	row("unrecorded", unrecorded, "Hearth cannot prove that such a file is this relay's backup, and never deletes it")
}

// printFullCost says what a saved plan costs, unless it is incremental. created is its first backup.
func printFullCost(ctx context.Context, t io.Writer, o admin.Owner, created admin.Backup) {
	settings, err := o.Settings(ctx)
	if err != nil || settings.BackupIncremental.Value {
		return
	}
	fmt.Fprintf(t, "space\teach backup copies all synced files and entries again, and now takes %s; add --incremental to copy only what is new\n", humanize.Bytes(created.Bytes))
}

// countReasons returns text such as "6 daily, 3 weekly, 12 monthly".
func countReasons(kept []admin.Backup) string {
	counts := make(map[retention.Reason]int)
	for _, b := range kept {
		counts[retention.Reason(b.Reason)]++
	}

	var parts []string
	for _, reason := range []retention.Reason{retention.Recent, retention.Daily, retention.Weekly, retention.Monthly} {
		if n := counts[reason]; n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, reason))
		}
	}
	if n := counts[""]; n > 0 {
		parts = append(parts, fmt.Sprintf("%d beyond the plan", n))
	}
	return strings.Join(parts, ", ")
}
