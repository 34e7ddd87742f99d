package foldersync

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"filippo.io/age"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

// ErrNotCovered means that the recovery file does not open a folder.
var ErrNotCovered = errors.New("the recovery file does not open this folder")

// WrappedKey is the key of a stream, from an entry that a recovery file opens.
type WrappedKey struct {
	Name     string // the folder's; usable as a directory's name, and unique in its list
	Stream   string
	Identity protocol.Identity
	From     []string // the streams from which the folder claims to have moved
	Key      []byte   // for [Options.Key]

	earlier streamKeys // from the entries and the stream's start entry
}

// WrappedKeys returns the keys that the identities open and that fit their streams, in the order of
// their first entries. It includes streams that a move has ended, and reads no folder's log. With
// an error, it also returns the keys that it has found.
func WrappedKeys(ctx context.Context, relay client.Relay, identities []age.Identity) ([]WrappedKey, error) {
	list, err := readWrappedKeys(ctx, relay, identities)

	// A folder keeps its name in a move, and a later one cannot take it.
	owners := make(map[string]WrappedKey)
	for i, k := range list {
		name := DirName(k.Name)
		for {
			owner, taken := owners[strings.ToLower(name)]
			if !taken || k.knows(owner) {
				break
			}
			name += " (" + k.Stream + ")"
		}

		owners[strings.ToLower(name)] = k
		list[i].Name = name
	}
	return list, err
}

// knows reports whether the author of k had the key of an earlier stream, unlike a stranger.
func (k WrappedKey) knows(earlier WrappedKey) bool {
	return bytes.Equal(k.earlier[earlier.Stream], earlier.Key)
}

func readWrappedKeys(ctx context.Context, relay client.Relay, identities []age.Identity) (list []WrappedKey, failure error) {
	plain, err := client.OpenPlain(relay, admin.RecoveryStream)
	if err != nil {
		return nil, err
	}
	defer plain.Close()

	head, err := plain.Head(ctx)
	if err != nil || head.ID == nil {
		return nil, err
	}

	for stored, err := range plain.Entries(ctx, math.MaxInt) {
		if err != nil {
			return list, err
		}

		k, opens := openEntry(stored.Data, identities)
		if !opens {
			continue
		}

		inherited, err := k.try(ctx, relay)
		if isAny(err, client.ErrNotFound, client.ErrReplaced, client.ErrWrongPassphrase, client.ErrCorrupt, ErrNotFolder) {
			continue
		}
		if err != nil { // a damaged stream must not hide the others
			failure = cmp.Or(failure, fmt.Errorf("cannot read the stream %q: %w", k.Stream, err))
			continue
		}
		maps.Copy(k.earlier, inherited)

		if i := slices.IndexFunc(list, func(other WrappedKey) bool { return other.Stream == k.Stream }); i >= 0 {
			maps.Copy(k.earlier, list[i].earlier)
			list[i].earlier = k.earlier
		} else {
			list = append(list, k)
		}
	}
	return list, failure
}

func openEntry(data []byte, identities []age.Identity) (k WrappedKey, opens bool) {
	e, err := recovery.Decode(data)
	if err != nil {
		return k, false
	}
	if _, err := protocol.ParseName(e.Stream); err != nil {
		return k, false
	}

	keys, err := e.Open(identities)
	if err != nil {
		return k, false
	}

	k = WrappedKey{Name: e.Name, Stream: e.Stream, Identity: e.Identity, From: e.From, Key: keys.Key, earlier: make(streamKeys)}
	maps.Copy(k.earlier, keys.Earlier)
	return k, true
}

// try checks that the key opens its stream, and that this holds a folder. It returns the earlier
// keys in the start entry.
func (k WrappedKey) try(ctx context.Context, relay client.Relay) (streamKeys, error) {
	identity, err := streamIdentity(ctx, relay, k.Stream)
	if err != nil {
		return nil, err
	}
	if identity != k.Identity {
		return nil, client.ErrReplaced
	}

	stream, err := openWithKey(ctx, relay, k.Stream, k.Key)
	if err != nil {
		return nil, err
	}
	defer stream.Close()

	for stored, err := range stream.Read(ctx, client.Cursor{}, 2) {
		if err != nil || stored.Foreign {
			return nil, err
		}

		first, err := decodeEntry(stored.Data)
		if err != nil && !errors.Is(err, ErrNewerFormat) { // a join reports that
			return nil, ErrNotFolder
		}
		return first.Keys, nil
	}
	return nil, nil
}

// DirName turns untrusted text into a name that every system allows for a directory.
func DirName(text string) string {
	const maxLength = maxName / 2 // leaves room for the stream
	name := strings.Map(func(r rune) rune {
		if strings.ContainsRune(`<>:"/\|?*`, r) {
			return '_'
		}
		return r
	}, escape.StripControls(text))

	name = strings.Trim(escape.Truncate(name, maxLength), ". ")
	if name == "" || windowsInvalid().MatchString(name) {
		return strings.TrimSpace("folder " + name)
	}
	return name
}

// WrappedFolder is a folder that a recovery file opens. Join it with [Options.Wrapped].
type WrappedFolder struct {
	computer.WrappedFolder // without Dir

	key WrappedKey
}

// WrappedFolders returns the folders that the identities open, without the streams from which they
// have moved. It reads each log. With an error, it also returns the folders that it has found.
func WrappedFolders(ctx context.Context, relay client.Relay, identities []age.Identity) (list []WrappedFolder, err error) {
	keys, failure := WrappedKeys(ctx, relay, identities)
	for _, k := range keys {
		s, err := k.describe(ctx, relay)
		failure = cmp.Or(failure, err)

		continued := slices.ContainsFunc(keys, func(next WrappedKey) bool { return next.continues(s) })
		if err == nil && !continued {
			list = append(list, s)
		}
	}
	return list, failure
}

// FindWrapped returns the folder in a stream, or in the stream to which it has moved. It returns
// [ErrNotCovered] if the identities do not open it.
func FindWrapped(ctx context.Context, relay client.Relay, identities []age.Identity, stream string) (WrappedFolder, error) {
	keys, failure := WrappedKeys(ctx, relay, identities)
	i := slices.IndexFunc(keys, func(k WrappedKey) bool { return k.Stream == stream })
	if i < 0 {
		return WrappedFolder{}, cmp.Or(failure, fmt.Errorf("%q: %w", stream, ErrNotCovered))
	}

	for {
		s, err := keys[i].describe(ctx, relay)
		keys = slices.Delete(keys, i, i+1) // forged moves can form a circle
		i = slices.IndexFunc(keys, func(next WrappedKey) bool { return next.continues(s) })
		if err != nil || i < 0 {
			return s, err
		}
	}
}

// continues reports whether s has moved to k's stream, or by way of others. Only the log of s
// proves a move, so an entry alone cannot hide a folder.
func (k WrappedKey) continues(s WrappedFolder) bool {
	if k.Stream == s.Stream || !slices.Contains(k.From, s.Stream) {
		return false
	}
	return k.Stream == s.MovedTo || slices.Contains(k.From, s.MovedTo) && k.knows(s.key)
}

// describe reads the log of k's stream. It prefers the relay's record of the creator to the log's,
// which the creator has written: any writer can create a stream, wrap its key, and put any
// computer's name into its log.
func (k WrappedKey) describe(ctx context.Context, relay client.Relay) (s WrappedFolder, err error) {
	s = WrappedFolder{key: k, Name: k.Name, Stream: k.Stream}
	if err := s.readLog(ctx, relay); err != nil {
		return s, fmt.Errorf("cannot read the stream %q: %w", k.Stream, err)
	}

	origin, err := askRecovery(ctx, relay, k.Stream)
	if err != nil {
		return s, err
	}

	s.Creator = escape.Truncate(cmp.Or(origin.Creator, s.Creator), maxName)
	if origin.Created != 0 {
		s.Created = time.UnixMilli(origin.Created)
	}

	streams, _ := client.BlobStreams(ctx, relay) // a relay without blobs has no list
	if i := slices.IndexFunc(streams, func(b client.BlobStream) bool { return b.Name == k.Stream }); i >= 0 {
		s.Size = streams[i].Size
	}
	return s, nil
}

// readLog finds the author of the first version, the move that ends the stream, and the size of format 1.
func (s *WrappedFolder) readLog(ctx context.Context, relay client.Relay) error {
	stream, err := openWithKey(ctx, relay, s.Stream, s.key.Key)
	if err != nil {
		return err
	}
	defer stream.Close()

	for stored, err := range stream.Read(ctx, client.Cursor{}, 0) {
		if err != nil {
			return err
		}

		e, _ := decodeEntry(stored.Data) // an invalid entry is empty
		if e.ends(stored) {
			s.MovedTo = e.MovedTo
			break
		}

		for _, data := range e.Chunks {
			s.Size += int64(len(data))
		}

		var first record
		if s.Created.IsZero() && len(e.Records) > 0 && decoding.Unmarshal(e.Records[0], &first) == nil {
			s.Creator = first.Computer
			s.Created = time.Unix(first.Synced, 0)
		}
	}
	return nil
}
