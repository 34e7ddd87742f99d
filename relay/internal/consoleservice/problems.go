package consoleservice

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"hearth/relay/console"
	"hearth/relay/internal/datadir"
	"hearth/relay/internal/systemevents"
	"hearth/relay/protocol"
)

// failureAge is how long a failed request counts as a problem. It covers several
// attempts to report it.
const failureAge = time.Hour

// problemQueryTimeout keeps a failing database from delaying the report about it.
const problemQueryTimeout = 2 * time.Second

// Problems returns the relay's current problems. Only blobs, devices and undelivered alerts depend on
// the database. failure is the error of background work on the database, or nil.
func (svc *Service) Problems(failure error) (list []systemevents.Problem) {
	prefix := cmp.Or(svc.relay.Name, "Hearth") + ": "
	add := func(title, text string) {
		if text != "" {
			list = append(list, systemevents.Problem{Title: prefix + title, Text: text})
		}
	}
	add("backup failed", backupProblem(svc.backups.State()))
	for _, w := range offsiteWarnings(svc.offsite.State()) {
		add("off-site backup failed", w.Title+" "+w.Advice)
	}
	for _, w := range slices.Concat(otherBackupWarnings(svc.backups.State()), otherBackupWarnings(svc.offsite.State())) {
		add("backups hold missing data", w.Title+" "+w.Advice)
	}
	if svc.refusedRecently(protocol.StorageFull) {
		add("disk full", "Writes are being refused. Free some space; stored data is safe.")
	} else if datadir.DiskLow(svc.dir) {
		add("low disk space", "Writes will soon fail. Free some space; stored data is safe.")
	}
	corrupt := svc.Store.Damaged()
	if len(corrupt) > 0 {
		add("corrupt data", fmt.Sprintf("Stream %q is corrupt (%d in total). Copy the data folder, then restore a backup.", corrupt[0].Name, len(corrupt)))
	}
	if failure != nil {
		add("database failing", fmt.Sprintf("Check the disk and the log: %v.", failure))
	} else if len(corrupt) == 0 && svc.refusedRecently(protocol.Internal) {
		add("database failing", "Requests failed with an internal error. Check the disk and the log.")
	}

	ctx, cancel := context.WithTimeout(svc.relay.Context, problemQueryTimeout)
	defer cancel()
	for _, s := range svc.overdueBackups(ctx) {
		w := overdueWarning(s, svc.uptime.get())
		switch {
		case s.Failed != nil: // reported above
		case s.Bucket.URL != "":
			add("off-site backup overdue", w.Title+" "+w.Advice)
		default:
			add("backup overdue", w.Title+" "+w.Advice)
		}
	}

	for _, w := range LossWarnings(ctx, svc.dir, svc.Store.Reader) {
		add("database lost", w.Title+" "+w.Advice)
	}

	var blobs console.Overview
	streams, _ := svc.Store.BlobStreams(ctx) // a failing database is reported above
	svc.addBlobStatus(ctx, &blobs, streams)
	for _, w := range blobs.Warnings {
		switch w.Code {
		case console.WarningBlobsAtRisk:
			add("stored files at risk", w.Title+" "+w.Advice)
		case console.WarningTakeover:
			add("stored files owned by another copy", w.Title+" "+w.Advice)
		default:
			add("stored files missing", w.Title+" "+w.Advice)
		}
	}
	for _, w := range svc.undeliveredWarnings(ctx) {
		add("alerts not delivered", w.Title+" "+w.Advice)
	}
	return append(list, svc.silenceProblems(ctx, prefix)...)
}

func (svc *Service) refusedRecently(code protocol.Code) bool {
	return slices.ContainsFunc(svc.relay.Observer.Refusals(), func(r console.Refusal) bool {
		return r.Code == string(code) && r.Last.After(svc.relay.Started) && time.Since(r.Last) < failureAge
	})
}
