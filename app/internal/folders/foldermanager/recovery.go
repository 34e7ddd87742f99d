package foldermanager

import (
	"context"
	"errors"
	"fmt"

	"filippo.io/age"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
)

var errNoRelay = fmt.Errorf("%w: it is not running", client.ErrUnavailable)

// Coverage implements [computer.Folders].
func (m *Manager) Coverage(ctx context.Context) (computer.Coverage, error) {
	c, err := localrelay.Coverage(ctx, m.data)
	for i, folder := range c.Folders {
		f, missing := m.find(folder.Dir)
		if missing != nil || folder.State != computer.CoveragePending {
			continue
		}

		if f.snapshot().State == computer.FolderLocked {
			c.Folders[i].State = computer.CoverageLocked
			c.Folders[i].Reason = "enter the folder's passphrase"
		}
	}
	return c, err
}

// UseRecoveryKey implements [computer.Folders].
func (m *Manager) UseRecoveryKey(ctx context.Context, publicKey string) (computer.Coverage, error) {
	return localrelay.ChooseRecoveryKey(ctx, m.data, publicKey)
}

// ReportRecoveryFileLost implements [computer.Folders].
func (m *Manager) ReportRecoveryFileLost(ctx context.Context) error {
	relay := m.relay()
	if relay.URL == "" {
		return errNoRelay
	}
	return foldersync.ReportRecoveryFileLost(ctx, m.data, relay)
}

// WrappedFolders implements [computer.Folders].
func (m *Manager) WrappedFolders(ctx context.Context, recoveryFile string) (list []computer.WrappedFolder, err error) {
	relay, identities, err := m.openRecoveryFile(recoveryFile)
	if err != nil {
		return nil, err
	}

	wrapped, err := foldersync.WrappedFolders(ctx, relay, identities)
	for _, s := range wrapped {
		list = append(list, s.WrappedFolder)
	}
	return list, err
}

// JoinWrapped implements [computer.Folders].
func (m *Manager) JoinWrapped(ctx context.Context, recoveryFile string, shown computer.WrappedFolder, dir string, choose computer.Chooser) error {
	if _, err := m.find(foldersync.Resolve(dir)); err == nil {
		return fmt.Errorf("%s is already synced. If it asks for a passphrase, remove it here, which keeps its files, and join it again", dir)
	}

	relay, identities, err := m.openRecoveryFile(recoveryFile)
	if err != nil {
		return err
	}

	s, err := foldersync.FindWrapped(ctx, relay, identities, shown.Stream)
	switch {
	case err != nil:
		return reword(err)
	case s.MovedTo != "":
		return errors.New("this folder has moved to a new passphrase, and the recovery file does not open the new one. " +
			"Enter that passphrase, or choose the recovery file on a computer that has the folder")
	case s.Stream != shown.Stream || s.Creator != shown.Creator || !s.Created.Equal(shown.Created):
		return errors.New("the folder on the relay has changed since it was shown. Choose it again")
	}
	return m.add(ctx, computer.FolderRequest{Dir: dir, Stream: s.Stream, Join: true}, &s, choose)
}

func (m *Manager) openRecoveryFile(name string) (client.Relay, []age.Identity, error) {
	file, err := recovery.Read(name)
	if err != nil {
		return client.Relay{}, nil, err
	}

	relay := m.relay()
	if relay.URL == "" {
		return client.Relay{}, nil, errNoRelay
	}
	return relay, file.Identities, nil
}
