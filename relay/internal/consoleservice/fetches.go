package consoleservice

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"time"

	"hearth/internal/admin"
	"hearth/internal/base/clock"
	"hearth/internal/data/recovery"
	"hearth/relay/internal/fetches"
	"hearth/relay/internal/keyring"
	"hearth/relay/store"
)

// Fetches implements [admin.Reader].
func (sv StoreView) Fetches(ctx context.Context, stream admin.StreamName) ([]admin.Fetch, error) {
	table := sv.fetches
	if table == nil {
		table = fetches.Load(ctx, sv.dir, sv.store, slog.New(slog.DiscardHandler))
	}
	names, err := sv.activeKeyNames(ctx)
	if err != nil {
		return nil, err
	}

	var list []admin.Fetch
	for _, row := range table.Rows(store.Ref(stream)) {
		name, active := names[row.Key]
		if !active && row.Key != "" {
			continue
		}
		if row.Name == recovery.Stream { // computers look up their folder keys there, but do not follow it
			continue
		}

		states, err := sv.store.Heads(ctx, row.Space, []string{row.Name})
		if err != nil {
			return nil, err
		}
		list = append(list, admin.Fetch{
			StreamName: admin.StreamName(row.Ref()), KeyID: row.Key, Device: name,
			Position: row.Position, Head: states[0].Head, Time: time.Unix(row.Time, 0).UTC(),
		})
	}

	slices.SortFunc(list, func(a, b admin.Fetch) int {
		return cmp.Or(
			cmp.Compare(b.Behind(), a.Behind()),
			cmp.Compare(a.Device, b.Device), cmp.Compare(a.KeyID, b.KeyID),
			cmp.Compare(a.Space, b.Space), cmp.Compare(a.Name, b.Name),
		)
	})
	return list, nil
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
