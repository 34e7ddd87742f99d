package adminservice

import (
	"cmp"
	"context"
	"log/slog"
	"math"
	"slices"
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/store"
	"hearth/relay/telemetry/fetches"
)

// maxAlsoRefused keeps a device's report well below the 64 KiB that a link reads.
const maxAlsoRefused = 19

// Fetches implements [admin.Reader].
func (sv StoreView) Fetches(ctx context.Context, stream admin.StreamRef) ([]admin.Fetch, error) {
	table := sv.fetches
	if table == nil {
		table = fetches.Load(ctx, sv.dir, sv.store, slog.New(slog.DiscardHandler), func() {})
	}
	refusals, err := sv.lastingRefusals(ctx, table, store.Ref(stream))
	if err != nil {
		return nil, err
	}

	var list []admin.Fetch
	for _, row := range table.Rows(store.Ref(stream)) {
		id := admin.FetchID{StreamRef: admin.StreamRef(row.Ref()), KeyID: row.Key}
		list = append(list, admin.Fetch{
			StreamRef: id.StreamRef, KeyID: id.KeyID,
			Position: cmp.Or(row.Stop, row.Position), Time: time.Unix(row.Time, 0).UTC(), Refusal: refusals[id],
		})
		delete(refusals, id)
	}
	for id, refusal := range refusals {
		list = append(list, admin.Fetch{StreamRef: id.StreamRef, KeyID: id.KeyID, Refusal: refusal})
	}

	list, err = sv.completeFetches(ctx, list)
	slices.SortFunc(list, compareFetches)
	return list, err
}

// lastingRefusals returns one refusal for each key and stream. A refused read outranks a refused
// append, which outranks being stuck. The devices of an erased stream are refused on purpose, so they have none.
func (sv StoreView) lastingRefusals(ctx context.Context, table *fetches.Table, only store.Ref) (map[admin.FetchID]*admin.Refusal, error) {
	all := table.Refusals(only)
	if len(all) == 0 {
		return nil, nil
	}
	erased, err := sv.store.ErasedNames(ctx)
	if err != nil {
		return nil, err
	}

	refusals := make(map[admin.FetchID]*admin.Refusal)
	for _, r := range all {
		id := admin.FetchID{StreamRef: admin.StreamRef(r.Ref()), KeyID: r.Key}
		_, blocked := erased[r.Ref()]
		refusedRead := r.Refusal.Action == admin.ActionRead && !r.Refusal.Stuck()
		outranks := refusals[id] == nil || refusals[id].Stuck() || refusedRead
		if !blocked && outranks {
			refusals[id] = &r.Refusal
		}
	}
	return refusals, nil
}

// completeFetches adds the names of the devices and the heads, and drops the keys that are no longer valid.
func (sv StoreView) completeFetches(ctx context.Context, list []admin.Fetch) ([]admin.Fetch, error) {
	if len(list) == 0 {
		return nil, nil
	}
	names, err := sv.activeKeyNames(ctx)
	if err != nil {
		return nil, err
	}

	var complete []admin.Fetch
	heads := make(map[admin.StreamRef]uint64)
	for _, f := range list {
		name, active := names[f.KeyID]
		if !active && f.KeyID != "" {
			continue
		}
		if f.Name == admin.RecoveryStream { // computers look up their folder keys there, but do not follow it
			continue
		}

		if _, known := heads[f.StreamRef]; !known {
			states, err := sv.store.Heads(ctx, f.Space, []string{f.Name})
			if err != nil {
				return nil, err
			}
			heads[f.StreamRef] = states[0].Head
		}
		f.Device = name
		f.Head = heads[f.StreamRef]
		complete = append(complete, f)
	}
	return complete, nil
}

// compareFetches puts the refused readers first, and then those that are furthest behind.
func compareFetches(a, b admin.Fetch) int {
	lag := func(f admin.Fetch) uint64 {
		if f.Refusal != nil {
			return math.MaxUint64
		}
		return f.Behind()
	}
	return cmp.Or(
		cmp.Compare(lag(b), lag(a)),
		cmp.Compare(a.Device, b.Device), cmp.Compare(a.KeyID, b.KeyID),
		cmp.Compare(a.Space, b.Space), cmp.Compare(a.Name, b.Name),
	)
}

// activeKeyNames returns the names of the keys that are neither revoked nor expired, by ID.
func (sv StoreView) activeKeyNames(ctx context.Context) (map[string]string, error) {
	keys, err := sv.store.AccessKeys(ctx)
	names := make(map[string]string)
	for _, stored := range keys {
		if key := keyring.Describe(stored); key.Active(clock.Now()) {
			names[key.ID] = key.Name
		}
	}
	return names, err
}

// DismissRefusals implements [admin.Service].
func (svc *Service) DismissRefusals(_ context.Context, list []admin.FetchID) error {
	for _, id := range list {
		svc.fetches.Dismiss(id.KeyID, store.Ref(id.StreamRef))
	}
	return nil
}

// AddWindowHealth adds to a device's report what the relay's own window knows besides the problems.
// It leaves out what it cannot read in time, because a failing database is a problem of its own.
func (svc *Service) AddWindowHealth(ctx context.Context, s *admin.DeviceStatus) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()

	if slices.Contains(s.Codes, problem.NoBackup) {
		s.OnTrial = !problem.ReadTrialEnd(ctx, svc, time.Now()).IsZero()
	}
	if len(svc.fetches.Refusals(store.Ref{})) > 0 {
		list, _ := svc.Fetches(ctx, admin.StreamRef{})
		for _, f := range admin.RefusedDevices(list) {
			s.RefusesDevice = true
			switch {
			case f.KeyID != s.KeyID:
			case s.Refused == nil:
				s.Refused = &f
			case len(s.AlsoRefused) < maxAlsoRefused:
				s.AlsoRefused = append(s.AlsoRefused, f)
			}
		}
	}
}
