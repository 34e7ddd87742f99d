package foldersync

import (
	"context"
	"errors"
	"slices"

	"hearth/relay/admin"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

// DeclaredStreams returns the existing streams that a recovery entry names as a folder, in no
// particular order. It needs no key.
func DeclaredStreams(ctx context.Context, relay client.Relay) (streams []string, err error) {
	plain, err := client.OpenPlain(relay, admin.RecoveryStream)
	if err != nil {
		return nil, err
	}
	defer plain.Close()

	declared := make(map[string][]protocol.Identity)
	err = scanEntries(ctx, plain, func(e recovery.Entry) {
		if _, err := protocol.ParseName(e.Stream); err == nil {
			declared[e.Stream] = append(declared[e.Stream], e.Identity)
		}
	})
	if err != nil && !isAny(err, errUnusable, client.ErrWrongKind) {
		return nil, err
	}

	for name, identities := range declared {
		current, err := streamIdentity(ctx, relay, name)
		switch {
		case errors.Is(err, client.ErrNotFound):
		case err != nil:
			return nil, err
		case slices.Contains(identities, current): // or else the name was used again
			streams = append(streams, name)
		}
	}
	return streams, nil
}
