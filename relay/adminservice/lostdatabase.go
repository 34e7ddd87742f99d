package adminservice

import (
	"context"
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/datafolder"
	"hearth/relay/store/sqlite"
)

// LossWarnings reports that the database in dir has replaced a missing one. A restore ends that,
// and so does putting the former database back.
func LossWarnings(ctx context.Context, dir string, db *sqlite.Reader) []admin.Warning {
	loss, found := datafolder.ReadLoss(dir)
	if !found {
		return nil
	}

	if loss.Timeline == "" {
		return []admin.Warning{{
			Code:  problem.DatabaseLost,
			Title: "The relay once started without its database, and the record of that is damaged.",
			Advice: "If data is still missing, stop the relay, and put " + datafolder.DatabaseFile + " back or restore a backup. " +
				"To end this warning, delete " + datafolder.LossFile + " in the data folder.",
		}}
	}

	lineage, err := db.Lineage(ctx)
	if err == nil && lineage[0].ID != loss.Timeline {
		return nil
	}
	return []admin.Warning{{
		Code:  problem.DatabaseLost,
		Title: "The database was missing on " + loss.Time.Local().Format(time.DateOnly) + ", so the relay started empty.",
		Advice: "Stop the relay, and put " + datafolder.DatabaseFile + " back or restore a backup. The earlier backups are being kept. " +
			"If you meant to start empty, delete " + datafolder.LossFile + " in the data folder.",
	}}
}
