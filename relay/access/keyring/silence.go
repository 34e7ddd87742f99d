package keyring

import (
	"context"
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/admin"
	"hearth/relay/store"
)

const day = 24 * time.Hour

// syncAlert returns [admin.Key.SyncAlert].
func syncAlert(s store.KeySync) string {
	switch {
	case s.Muted:
		return admin.SyncAlertOff
	case s.Counted.IsZero():
		return ""
	case s.Days >= admin.SilentDays:
		return admin.SyncAlertRaised
	}
	return admin.SyncAlertOn
}

// RecordSync records that the device with the given key ID has synced a folder. It writes to the
// store only if that starts the count or takes days off it, and reports whether it did.
func (k *Keyring) RecordSync(ctx context.Context, id string) (saved bool, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	e := k.find(id)
	if e == nil {
		return false, errNotFound
	}

	before := e.key.Sync
	now := storedTime(clock.Now())
	e.key.Sync = store.KeySync{Last: now, Counted: now, Muted: before.Muted}
	if before.Days == 0 && !before.Counted.IsZero() {
		e.polled = true
		return false, nil
	}
	e.unsaved = true
	return true, k.save(ctx)
}

// CountSilence counts the days since each device synced, and returns the keys whose alert that
// raises. A longer gap between calls counts as one day: the relay was off, so no device could
// sync, or the clock has jumped.
func (k *Keyring) CountSilence(ctx context.Context) (raised []admin.Key, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()

	now := storedTime(clock.Now())
	changed := false
	for _, e := range k.entries {
		s := &e.key.Sync
		elapsed := now.Sub(s.Counted)
		switch {
		case syncAlert(*s) != admin.SyncAlertOn || e.grant.Err() != nil || elapsed.Abs() < day:
			continue
		case elapsed < 0: // the clock was set back
			s.Counted = now
		case elapsed < 2*day:
			s.Counted = s.Counted.Add(day)
			s.Days++
		default:
			s.Counted = now
			s.Days++
		}

		e.unsaved = true
		changed = true
		if s.Days == admin.SilentDays {
			raised = append(raised, Describe(e.key))
		}
	}
	if !changed {
		return nil, nil
	}
	return raised, k.save(ctx)
}

// MarkReported records that a channel has the alert about a silent device.
func (k *Keyring) MarkReported(ctx context.Context, id string) error {
	return k.editSync(ctx, id, func(s *store.KeySync) { s.Reported = s.Days >= admin.SilentDays })
}

// SetSyncAlert implements [admin.Editor].
func (k *Keyring) SetSyncAlert(ctx context.Context, id string, on bool) error {
	return k.editSync(ctx, id, func(s *store.KeySync) {
		if s.Muted == on {
			*s = RestartCount(*s)
			s.Muted = !on
		}
	})
}

// RestartCount returns s with a count that starts now, if the device has ever synced.
func RestartCount(s store.KeySync) store.KeySync {
	s.Days = 0
	s.Reported = false
	if !s.Counted.IsZero() {
		s.Counted = storedTime(clock.Now())
	}
	return s
}

func (k *Keyring) editSync(ctx context.Context, id string, edit func(*store.KeySync)) error {
	return k.edit(ctx, id, AlertChanged, func(_ *entry, key *store.AccessKey) error {
		edit(&key.Sync)
		return nil
	})
}
