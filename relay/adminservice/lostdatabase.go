package adminservice

import (
	"context"
	"time"

	"hearth/relay/admin/problem"
	"hearth/relay/datafolder"
	"hearth/relay/store/sqlite"
)

// lossAdvice names all files of a database. After a crash, the latest commits are in the WAL, and SQLite
// would apply the new database's WAL to the former database.
const lossAdvice = "Devices may have the only copy of some changes, and must send them again. Stop the relay. If you have the former database, " +
	"move all files whose names start with " + datafolder.DatabaseFile + " to another folder, and put all the former ones back. Otherwise restore a backup. "

// LossProblems reports that the database in dir has replaced a missing one. A restore ends that,
// and so does putting the former database back.
func LossProblems(ctx context.Context, dir string, db *sqlite.Reader) problem.List {
	loss, found := datafolder.ReadLoss(dir)
	if !found {
		return nil
	}

	if loss.Timeline == "" {
		title := "The relay once started without its database, and the record of that is damaged."
		advice := lossAdvice + "If no data is missing, do neither. To end this warning, delete " + datafolder.LossFile + " in the data folder."
		return problem.List{problem.New(problem.DatabaseLost, title, advice)}
	}

	lineage, err := db.Lineage(ctx)
	if err == nil && lineage[0].ID != loss.Timeline {
		return nil
	}

	title := "The database was missing on " + loss.Time.Local().Format(time.DateOnly) + ", so the relay started empty."
	advice := lossAdvice + "The earlier backups are being kept. " +
		"If you meant to start empty, delete " + datafolder.LossFile + " in the data folder."
	return problem.List{problem.New(problem.DatabaseLost, title, advice)}
}
