// Package synccmd implements the sync, history and cleanup commands.
package synccmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"hearth/app/internal/config"
	"hearth/app/internal/folders/folderkey"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/terminal"
	"hearth/internal/data/appstate"
	"hearth/relay/backup/recovery"
	"hearth/relay/client"
)

// localRelay is the value of --relay that selects the default again.
const localRelay = "local"

// Flags selects the state, the relay and the secrets of a folder.
type Flags struct {
	config.FolderFlag
	Relay          string `help:"The relay's URL, or \"local\" for the local relay or link (default: as last time, else local)." placeholder:"URL"`
	AccessKeyFile  string `help:"File with an access key, if the relay requires one." type:"path" placeholder:"FILE"`
	PassphraseFile string `help:"File whose first line is the passphrase (default: a prompt, the first time)." type:"path" placeholder:"FILE"`
}

// session combines the flags with what earlier runs have saved.
type session struct {
	foldersync.Options
	state  string
	chosen client.Relay // an empty URL means the local relay

	relayNote string // names the relay, unless the command line does

	recoveryFile   *recovery.File // from --recovery-file
	filePassphrase string         // from --passphrase-file
	unwrapped      bool           // Key came from the recovery file, and is not stored yet
	printer        *printer
	unattended     bool // nothing is asked
	moving         bool // no weekly clean-up starts during a move
	isSaved        bool // the key and the relay have been saved once

	leaveOff, bringBack []string // the directories from the flags, until they are applied
	unfreed             int      // the files that --leave-off has failed to delete
}

func (f Flags) load(data, dir string) (s *session, err error) {
	s = &session{Dir: dir, Data: data, state: foldersync.StateDir(data, dir)}
	if _, err := appstate.ReadRequired(s.state, localrelay.RelayFile, &s.chosen); err != nil {
		return nil, err
	}
	switch f.Relay {
	case "", s.chosen.URL:
	case localRelay:
		s.chosen = client.Relay{}
	default:
		s.chosen = client.Relay{URL: f.Relay} // without the other relay's access key
	}
	if f.AccessKeyFile != "" {
		if s.chosen.AccessKey, err = terminal.ReadSecret(f.AccessKeyFile); err != nil {
			return nil, err
		}
	}
	s.Computer = localrelay.DeviceName(localrelay.RelayFolder(data))
	s.Relay = localrelay.FindRelay(s.chosen, data, s.state)
	if f.Relay == "" || f.Relay == localRelay {
		s.relayNote = localrelay.DescribeRelay(s.chosen, data)
	}
	if f.PassphraseFile != "" {
		s.Passphrase, err = terminal.ReadSecret(f.PassphraseFile)
		s.filePassphrase = s.Passphrase
	}
	return s, err
}

// nameRelay says which relay the command uses, if that is not the relay of the data folder.
func (s *session) nameRelay(w io.Writer) {
	if s.relayNote != "" {
		fmt.Fprintln(w, terminal.Printable(s.relayNote))
	}
}

// save remembers the relay and the stream's key, so that later runs need no flags.
func (s *session) save(ctx context.Context, key []byte) (err error) {
	if s.unwrapped || !bytes.Equal(key, s.Key) {
		s.unwrapped = false
		s.Key, err = key, folderkey.Save(ctx, s.state, key)
	}
	return errors.Join(err, appstate.WriteJSON(s.state, localrelay.RelayFile, s.chosen))
}
