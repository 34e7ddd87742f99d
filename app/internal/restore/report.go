package restore

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"hearth/app/internal/attach"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/store/archive"
)

// reportTimeout limits the wait for a linked relay, which may be away.
const reportTimeout = 10 * time.Second

// ReportCheck reports any damage in c, the result of a check of s, to the relay of a data folder.
// It sets c.Replacing (see [admin.Protector.ReportDamage]) and c.MissingPlaces.
func (s Source) ReportCheck(ctx context.Context, folder string, c *computer.BackupContents) {
	if c.LostBlobs+c.DamagedPacks > 0 || c.DamagedFile {
		c.Replacing = s.report(ctx, folder, c.LostIDs)
	}
	c.MissingPlaces = s.missingPlaces(ctx, folder)
}

// ReportExtraction is like ReportCheck for the result of [Backup.Extract]. It sets e.Replacing.
func (s Source) ReportExtraction(ctx context.Context, folder string, e *computer.Extraction) {
	if e.FoundDamage() {
		e.Replacing = s.report(ctx, folder, e.LostIDs)
	}
}

// ReportFailure is like ReportCheck for an error of [OpenBackup], which it returns with any advice.
func (s Source) ReportFailure(ctx context.Context, folder string, err error) error {
	if _, corrupt := errors.AsType[*archive.CorruptError](err); !corrupt {
		return err
	}

	replacing := s.report(ctx, folder, nil)
	if replacing {
		return fmt.Errorf("%w. %s", err, computer.ReplacingAdvice)
	}
	if s.record.Name != "" && !s.record.Unrecorded {
		return fmt.Errorf(`%w. If the relay still exists, run "hearth backup --reread" there, with this folder or bucket`, err)
	}
	return err
}

// ReportRestore is like ReportCheck for the result of a restore or its preview. It returns err
// with the name of a corrupt file.
func (s Source) ReportRestore(ctx context.Context, folder string, result relay.Restored, err error) error {
	err = s.nameDamage(err)
	_, corrupt := errors.AsType[*archive.CorruptError](err)
	incomplete, refused := errors.AsType[*relay.IncompleteError](err)
	damagedBlobs := result.DamagedFile || refused && incomplete.DamagedFile
	if corrupt || damagedBlobs {
		s.report(ctx, folder, nil)
	}

	packs := result.DamagedPacks
	if refused {
		packs = incomplete.DamagedPacks
	}
	if len(packs) > 0 {
		s.report(ctx, folder, packs)
	}
	return err
}

// report reports whether a running relay has taken the damage. It is best effort: the relay may have
// another revision, or this computer may be no administrator. A stopped relay finds the report in its data folder.
func (s Source) report(ctx context.Context, folder string, blobs []protocol.BlobID) bool {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()

	blobs = blobs[:min(len(blobs), backup.MaxDamagedBlobs)]
	damage := admin.BackupDamage{Offsite: s.Request.Bucket.URL != "", Backup: filepath.Base(s.Location()), Blobs: blobs}
	if damage.Offsite {
		damage.Place = strings.TrimSuffix(s.Location(), "/"+damage.Backup)
	} else {
		damage.Place, _ = filepath.Abs(filepath.Dir(s.Location())) // it fails only without a working folder
	}

	client, run, _ := attach.Owner(ctx, folder)
	if client == nil {
		_ = backup.ReportToStopped(folder, damage.Place, damage.Backup, blobs) // the caller advises --reread
		return false
	}
	defer client.Close()

	if run.Link && !damage.Offsite {
		damage.Place = ""
	}

	replacing, err := client.ReportDamage(ctx, damage)
	return replacing && err == nil
}
