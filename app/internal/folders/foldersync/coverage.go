package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"hearth/app/internal/folders/folderkey"
	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

// RelayFinder finds the relays that the folders of one data folder use.
type RelayFinder interface {
	// Running returns the relay or link that runs on this computer.
	Running() (client.Relay, error)

	// ForFolder returns the relay of the folder with a state directory.
	ForFolder(state string) (client.Relay, error)
}

// cover is what an entry claims: that a public key opens a stream.
type cover struct {
	recipient, stream string
	identity          protocol.Identity
}

func coveredBy(e recovery.Entry) cover { return cover{e.Recipient, e.Stream, e.Identity} }

// ChooseRecoveryKey makes a public key the choice of the computer of a data folder, and wraps the
// stored keys of all its folders to it, whatever the relay's recipient is. The key must come from
// the user, never from the relay. A folder that cannot be wrapped now causes no error: the result
// says why, and its next sync tries again.
func ChooseRecoveryKey(ctx context.Context, data string, finder RelayFinder, publicKey string) (computer.Coverage, error) {
	publicKey, err := recovery.CleanPublicKey(publicKey)
	if err != nil {
		return computer.Coverage{}, fmt.Errorf("the recovery key %w", err)
	}

	folders, err := listSynced(data)
	if err != nil {
		return computer.Coverage{}, err
	}

	if err := choose(data, publicKey); err != nil {
		return computer.Coverage{}, err
	}

	failures := make(map[string]error)
	for _, r := range folders {
		failures[r.state] = wrapStoredKey(ctx, data, finder, r, publicKey)
	}
	return coverage(ctx, data, finder, failures)
}

// listSynced returns the folders that have joined a stream, sorted by directory.
func listSynced(data string) ([]Remembered, error) {
	list, err := List(data)
	list = slices.DeleteFunc(list, func(r Remembered) bool { return r.Stream == "" })
	slices.SortFunc(list, func(a, b Remembered) int { return cmp.Compare(a.Dir, b.Dir) })
	return list, err
}

func wrapStoredKey(ctx context.Context, data string, finder RelayFinder, r Remembered, publicKey string) error {
	relay, err := finder.ForFolder(r.state)
	if err != nil {
		return err
	}

	key, err := folderkey.Load(ctx, r.state)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, wrapTimeout)
	defer cancel()
	return keyWrapper{data: data, state: r.state, dir: r.Dir, stream: r.Stream, relay: relay}.wrap(ctx, key, publicKey)
}

// Coverage reports which folders of a data folder the recovery file covers. It reads no folder's
// key and appends nothing. A relay that cannot be asked causes no error.
func Coverage(ctx context.Context, data string, finder RelayFinder) (computer.Coverage, error) {
	return coverage(ctx, data, finder, nil)
}

// coverage explains uncovered folders with the errors of attempts to wrap them, by state directory.
func coverage(ctx context.Context, data string, finder RelayFinder, failures map[string]error) (computer.Coverage, error) {
	folders, err := listSynced(data)
	if err != nil {
		return computer.Coverage{}, err
	}

	s := coverageSurvey{finder: finder, relays: make(map[client.Relay]relayCovers)}
	if s.chosen, err = ChosenKey(data); err != nil {
		return computer.Coverage{}, err
	}
	if s.lost, err = lostKeys(data); err != nil {
		return computer.Coverage{}, err
	}

	result := computer.Coverage{Chosen: s.chosen, Folders: []computer.FolderCoverage{}}
	if relay, err := finder.Running(); err == nil {
		result.Recipient = s.ask(ctx, relay).recipient
	}

	for _, r := range folders {
		state, reason := s.judge(ctx, r, failures[r.state])
		result.Folders = append(result.Folders, computer.FolderCoverage{Dir: r.Dir, Stream: r.Stream, State: state, Reason: reason})
	}

	if len(s.relays) == 1 { // it may be one that only the folders' flags name
		for _, only := range s.relays {
			result.Recipient = only.recipient
		}
	}
	return result, ctx.Err()
}

// coverageSurvey reads the recovery stream of each relay once.
type coverageSurvey struct {
	finder RelayFinder
	chosen string
	lost   []hash
	relays map[client.Relay]relayCovers
}

// relayCovers is the plain part of a relay's entries. After an error, it can have more.
type relayCovers struct {
	recipient string
	covers    map[cover]bool
	err       error
}

func (s *coverageSurvey) ask(ctx context.Context, relay client.Relay) relayCovers {
	if _, asked := s.relays[relay]; !asked {
		s.relays[relay] = readCovers(ctx, relay)
	}
	return s.relays[relay]
}

func readCovers(ctx context.Context, relay client.Relay) (r relayCovers) {
	ctx, cancel := context.WithTimeout(ctx, wrapTimeout)
	defer cancel()

	if r.recipient, r.err = relayRecipient(ctx, relay); r.err != nil {
		return r
	}

	plain, err := client.OpenPlain(relay, admin.RecoveryStream)
	if err != nil {
		return relayCovers{err: err}
	}
	defer plain.Close()

	r.covers = make(map[cover]bool)
	r.err = scanEntries(ctx, plain, func(e recovery.Entry) { r.covers[coveredBy(e)] = true })
	return r
}

// judge returns the coverage of a folder. failure is the error of an attempt to wrap it, or nil.
func (s *coverageSurvey) judge(ctx context.Context, r Remembered, failure error) (computer.CoverageState, string) {
	relay, err := s.finder.ForFolder(r.state)
	if err != nil {
		return computer.CoverageUnknown, cause.Text(err)
	}

	onRelay := s.ask(ctx, relay)
	if onRelay.covers == nil {
		return computer.CoverageUnknown, cause.Text(onRelay.err)
	}

	identity, err := streamIdentity(ctx, relay, r.Stream)
	if err != nil {
		return computer.CoverageUnknown, cause.Text(err)
	}

	target := cmp.Or(onRelay.recipient, s.chosen)
	last := readWrapState(r.state)
	switch {
	case target == "":
		return computer.CoverageNoKey, "there is no recovery file yet"
	case onRelay.covers[cover{target, r.Stream, identity}]:
		return computer.Covered, ""
	case slices.Contains(s.lost, keyHash(target)):
		return computer.CoverageLost, errLostFile.Error()
	case s.chosen == "":
		return computer.CoverageUnchosen, "choose the recovery file on this computer"
	case s.chosen != target:
		return computer.CoverageUnchosen, "the relay's backups now use another recovery file; if that is yours, choose it on this computer"
	case last.Recipient == target:
		return computer.CoverageRefused, last.Failure
	case errors.Is(onRelay.err, errUnusable):
		return computer.CoverageRefused, cause.Text(errUnusable)
	case onRelay.err != nil:
		return computer.CoverageUnknown, cause.Text(onRelay.err)
	case isAny(failure, folderkey.ErrNoKey, client.ErrWrongPassphrase):
		return computer.CoverageLocked, "this computer cannot read the folder's key; enter its passphrase"
	case failure != nil:
		return computer.CoveragePending, fmt.Sprint("its next sync tries again: ", failure)
	case onRelay.recipient == "":
		return computer.CoverageUnchosen, "the relay does not say that its backups use the recovery file; choose the file again on this computer"
	}
	return computer.CoveragePending, "it will be covered when it next syncs"
}
