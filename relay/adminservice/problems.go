package adminservice

import (
	"cmp"
	"context"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// failureAge is how long a failed request counts as a problem, unless its cure is seen.
const failureAge = time.Hour

// Problems returns the current problems of a running relay, also while its database fails.
func Problems(ctx context.Context, owner admin.Owner) problem.List {
	check, cancel := context.WithTimeout(ctx, stalledAfter)
	defer cancel()

	o, err := owner.Overview(check)
	list := failing(err)
	if err == nil {
		list = problem.Read(check, owner, o, admin.ProtectionQuery{}).Problems()
	}
	if ctx.Err() != nil { // the relay is stopping
		return nil
	}
	return list
}

// failing returns the problem for an error of the database, or nil without an error.
func failing(err error) problem.List {
	if err == nil {
		return nil
	}
	p := problem.New(problem.DatabaseFailing, "", "")
	p.Advice = "Cause: " + wording.WithPeriod(err.Error()) + " " + p.Advice
	p.Hint = problem.RepairDatabaseHint
	return problem.List{p}
}

// storageProblems reports the failures of background work and of recent requests. readErr is the
// error of reading o, or nil.
func (svc *Service) storageProblems(o admin.Overview, readErr error) (list problem.List) {
	known := problem.Facts{Overview: o}.Problems()
	failure := cmp.Or(readErr, svc.relay.Failure())
	stalled := cause.Has[*store.FullError](failure)
	if stalled { // a repair would not help
		failure = nil
	}

	explained := stalled || failure != nil || known.Has(problem.Corrupt, problem.BlobsLost)
	if !explained && svc.refusedSince(protocol.Internal, svc.relay.Started) {
		const advice = "A request has failed with an internal error in the last hour. Check the disk and the log. " +
			"If a disk quota is used up, raise it instead of repairing. " +
			"This problem ends an hour after the last failure."
		p := problem.New(problem.DatabaseFailing, "", advice)
		p.Hint = problem.RepairDatabaseHint
		list = append(list, p)
	}
	for _, p := range failing(failure) {
		if readErr != nil {
			p.Title = "The relay cannot read its database."
		}
		list = append(list, p)
	}

	// A write can also fail on a disk that reports free space. A full bucket counts as offline.
	full := known.Has(problem.DiskFull, problem.BlobsOffline)
	low := full || known.Has(problem.DiskLow)
	wasLow := svc.diskWasLow.Swap(low)
	wasFull := svc.diskWasFull.Swap(full)
	if wasLow && !low || wasFull && !full {
		svc.diskFreed.Store(time.Now().UnixNano())
	}
	refused := svc.refusedSince(protocol.StorageFull, time.Unix(0, svc.diskFreed.Load()))
	if !full && (refused || stalled) {
		list = append(list, problem.New(problem.DiskFull, "", ""))
	}
	return list
}

// refusedSince reports whether a recent request was refused with code after the time of a cure.
// A start is a cure, because it has opened the database and written to the disk.
func (svc *Service) refusedSince(code protocol.Code, cured time.Time) bool {
	at := svc.relay.Observer.LastRefusal(code, "").Last
	recent := at.After(svc.relay.Started) && time.Since(at) < failureAge
	return recent && at.After(cured)
}
