package backup

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"

	"hearth/internal/base/cause"
	"hearth/internal/bucket"
)

// A scrub compares the files of earlier backups with their recorded hashes, which needs no key. It
// precedes pruning, so that an intact backup does not give way to a damaged one.

// The limits of an ordinary scrub. In a household, they cover a year of incremental backups.
const (
	scrubBytes = 32 << 20
	scrubFiles = 32
)

// scrub checks the files that are due in the run r, and records the results in the marker. made names
// the new backup, or is empty before a full destination is pruned. It returns a sentence for each file
// that fails. After an error, nothing must be pruned.
func (mgr *Manager) scrub(ctx context.Context, r *run, made string) (findings []string, err error) {
	m, err := r.dest.readMarker(ctx)
	if err != nil {
		return nil, err
	}

	reported := mgr.reportedFiles(r)
	due := mgr.dueFiles(r, m, made)
	changed := make(map[string]condition)
	for _, e := range m.Backups {
		isReported := slices.Contains(reported, e.Name)
		if !isReported && !due[e.Name] {
			continue
		}

		found := condition{damaged: e.Damaged || isReported}
		if e.SHA256 != "" {
			intact, err := matchesHash(ctx, r.dest, e)
			switch {
			case ctx.Err() != nil || errors.Is(err, bucket.ErrUnreachable):
				return findings, errors.Join(err, ctx.Err())
			case isGone(err):
				continue
			case err != nil:
				found.unreadable = true
				findings = append(findings, fmt.Sprintf("the earlier backup %s was not checked, because it cannot be read: %s", e.Name, cause.Text(err)))
			default:
				found.damaged = !intact
			}
		}

		if found.damaged && (r.reread || !e.Damaged) {
			findings = append(findings, "the earlier backup "+e.Name+" is damaged, and no longer counts; check its disk")
		}
		if found != (condition{damaged: e.Damaged, unreadable: e.Unreadable}) {
			changed[e.Name] = found
		}
	}
	return findings, recordConditions(ctx, r.dest, changed)
}

// dueFiles returns the names of the backups that a scrub checks.
func (mgr *Manager) dueFiles(r *run, m marker, made string) map[string]bool {
	var expired []string
	if !r.chosen && !r.reread {
		expired = mgr.newPruner(r.dest).superseded(m, mgr.prunePlan(r))
	}

	entries := slices.DeleteFunc(slices.Clone(m.Backups), func(e entry) bool {
		return e.SHA256 == "" || e.Name == made || slices.Contains(expired, e.Name)
	})
	switch {
	case made == "" && len(expired) == 0:
		return nil
	case made == "", r.reread: // without a new backup, the remaining backups are the last copies
	case r.dest.risk() != "": // the bucket may have archived the files
		return nil
	default:
		sliding := len(expired) > 0 && expired[0] == m.own().Backups[0].Name
		entries = takeTurn(entries, m.Turn, r.plan.remote(), sliding)
	}

	due := make(map[string]bool)
	for _, e := range entries {
		due[e.Name] = true
	}
	return due
}

// takeTurn returns the entries that fit into the limits, starting one entry later with each turn. The first
// entry may have any size. If reads are metered, a large entry skips rounds, so that the average keeps the limit.
//
// sliding means that the oldest backup expires. The entries then advance by themselves, and a
// start that advanced too would skip some files for their whole life.
func takeTurn(entries []entry, turn uint64, metered, sliding bool) (due []entry) {
	start := turn
	if sliding {
		start = 0
	}

	count := uint64(len(entries))
	var size int64
	for i := range min(count, scrubFiles) {
		e := entries[(start+i)%count]
		size += e.Bytes

		rounds := uint64(max(0, e.Bytes))/scrubBytes + 1
		skipsRound := metered && turn/count%rounds != 0
		if skipsRound || i > 0 && size > scrubBytes {
			break
		}
		due = append(due, e)
	}
	return due
}

// matchesHash reports whether a backup's file has its recorded hash.
func matchesHash(ctx context.Context, d destination, e entry) (bool, error) {
	file, err := d.openFile(ctx, e.Name)
	if err != nil {
		return false, err
	}
	defer file.Close()

	hash := sha256.New()
	for ctx.Err() == nil {
		_, err := io.CopyN(hash, file, syncBytes)
		if err == io.EOF { //nolint:errorlint // a broken connection may wrap it
			return hex.EncodeToString(hash.Sum(nil)) == e.SHA256, nil
		}
		if err != nil {
			return false, err
		}
	}
	return false, ctx.Err()
}

// isGone reports whether err means that a file does not exist.
func isGone(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, bucket.ErrNotFound)
}

// condition is the result of checking a backup's file.
type condition struct{ damaged, unreadable bool }

// recordConditions updates the named entries of the marker.
func recordConditions(ctx context.Context, d destination, found map[string]condition) error {
	if len(found) == 0 {
		return nil
	}

	m, err := d.readMarker(ctx) // it may have a new owner
	if err != nil {
		return err
	}

	for i := range m.Backups {
		e := &m.Backups[i]
		if c, ok := found[e.Name]; ok {
			e.Damaged = c.damaged
			e.Unreadable = c.unreadable
		}
	}
	return d.writeMarker(ctx, m)
}

// Reread makes the next backup check the files of all earlier backups, and prune nothing. An
// incremental backup also reads all older copies of blobs, and replaces the damaged copies.
func (mgr *Manager) Reread() { mgr.rereadNext.Store(true) }
