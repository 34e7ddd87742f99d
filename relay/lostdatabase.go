package relay

import (
	"context"
	"errors"
	"path/filepath"

	"hearth/internal/base/clock"
	"hearth/relay/datafolder"
	"hearth/relay/store/sqlite"
)

// openDatabase opens or creates the database in dir. missing is the earlier result of
// [DatabaseMissing], and makes the relay warn of the loss.
func openDatabase(ctx context.Context, dir string, missing bool, o sqlite.Options) (*sqlite.Store, error) {
	db, err := sqlite.Open(ctx, filepath.Join(dir, datafolder.DatabaseFile), o)
	if err != nil || !missing {
		return db, err
	}

	lineage, err := db.Lineage(context.WithoutCancel(ctx)) // the next start would not notice the loss
	if err == nil {
		err = datafolder.RecordLoss(dir, datafolder.Loss{Time: clock.Now(), Timeline: lineage[0].ID})
	}
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return db, nil
}
