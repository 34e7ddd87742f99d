package problem

import (
	"context"
	"time"

	"hearth/relay/admin"
)

// A relay is on trial while it holds no more than a person types on the first day to try it.
const (
	trialPeriod     = 24 * time.Hour
	maxTrialStreams = 16
	maxTrialEntries = 100
	maxTrialBytes   = 64 << 10
)

// TrialEnd returns the time until which a missing backup is a next step instead of an issue. It
// returns zero for a relay with a backup or with real data, such as a folder, and if in doubt.
func TrialEnd(ctx context.Context, owner admin.Owner, f Facts, now time.Time) time.Time {
	// With more streams, a part of the list would replace the list that a linked window has cached.
	if f.Overview.Streams > maxTrialStreams || !f.Problems().Has(NoBackup) {
		return time.Time{}
	}
	return ReadTrialEnd(ctx, owner, now)
}

// ReadTrialEnd is like [TrialEnd] for a relay that is known to have no backup.
func ReadTrialEnd(ctx context.Context, relay admin.Relay, now time.Time) time.Time {
	list, err := relay.Streams(ctx, admin.StreamRef{}, maxTrialStreams+1)
	if err != nil {
		return time.Time{}
	}
	return trialEndOf(list, now)
}

func trialEndOf(list []admin.Stream, now time.Time) (end time.Time) {
	var entries, size uint64
	for _, s := range list {
		if s.Name == admin.RelayStream || s.Name == admin.RecoveryStream {
			continue
		}
		if s.Blobs > 0 || now.Sub(s.CreatedAt).Abs() >= trialPeriod { // the clock may have been wrong
			return time.Time{}
		}

		entries += s.Head
		size += s.Bytes
		if streamEnd := s.CreatedAt.Add(trialPeriod); end.IsZero() || streamEnd.Before(end) {
			end = streamEnd
		}
	}

	if len(list) > maxTrialStreams || entries > maxTrialEntries || size > maxTrialBytes {
		return time.Time{}
	}
	return end
}
