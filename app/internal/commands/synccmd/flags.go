// Package synccmd implements the sync, history and cleanup commands.
package synccmd

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"

	"hearth/app/internal/config"
	"hearth/app/internal/folders/folderkey"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/lazyregexp"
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
	saved          bool // see saveIfChanged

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

const (
	startOver = `have the passphrase or the recovery file at hand, run "hearth sync --forget DIR", which deletes this computer's folder key, and sync again`
	forgotten = `If you forgot it, use "hearth sync DIR --recovery-file RECOVERY_FILE". If no such file covers the folder, first run ` +
		`"hearth recovery add FILE" or "hearth recovery create FILE" on a computer that still syncs it`
	sameData = `use the same --data as for "hearth sync"; if the folder has a new path, sync it there first`
)

var hints = []struct {
	err  error
	hint string
}{
	{foldersync.ErrMissing, `mount the folder, or sync it at its new path. The other computers then get back the files that they lost during the move.` +
		"\n        To see which files were removed before the folder went missing, " + `run "hearth history DIR --changes".` +
		"\n        If the folder is lost, and you have neither its passphrase nor a recovery file, " +
		`first rescue the files with "hearth history DIR --as-of now --to NEW_DIR".` +
		"\n        To start over, " + startOver},
	{foldersync.ErrNested, `choose another folder, or first run "hearth sync --forget OTHER_DIR" for the other one`},
	{foldersync.ErrCopy, `pass that data folder to --data. To sync from this data folder instead, stop Hearth on the other folder, and rename that folder`},
	{foldersync.ErrInUse, `pause the folder in the window, or stop the other "hearth sync" or the service hearth-sync`},
	{foldersync.ErrOtherStream, "after a move, leave out --stream, or follow it with --move-to STREAM. To change the stream, " + startOver},
	{localrelay.ErrOtherRelay, `switch back, or upload the folder to the current relay with "hearth sync DIR --relay local". Left-off directories are not uploaded`},
	{foldersync.ErrDataFull, "choose files outside the synced folders: deleting a synced file deletes it on all computers"},
	{cause.ErrNoMmap, "move the data folder, and name it with --data; the synced folder can stay where it is"},
	{foldersync.ErrIndexDamaged, "check the data folder's disk, and " + startOver},
	{foldersync.ErrState, "make room on the data folder's disk, or for a clean-up in the system's temporary folder. If neither is full or read-only, " + startOver},
	{client.ErrWrongPassphrase, "use the same passphrase on every computer, and another --stream for an unrelated folder or if an app uses this one. If the stream was created again, " +
		startOver + ".\n        " + forgotten},
	{foldersync.ErrNotFolder, `to keep an app out of the list of folders, give it its own space and access key: "hearth keys add APP --space APP"`},
	{client.ErrRevoked, `pass a key from the owner's "hearth keys add NAME" with --access-key-file, or pair this computer with "hearth link"`},
	{client.ErrUnavailable, `check the relay with "hearth status"; start the relay or "hearth link", or choose a relay with --relay`},
	{client.ErrQuota, `on the relay's computer, free up disk space, raise the quota, or run "hearth cleanup DIR", which needs about 30 MB of free disk space.` +
		"\n        A refused file keeps the space of its uploaded part: move it out of the folder, and add --unfinished"},
	{client.ErrNoBlobs, "update Hearth on the relay's computer"},
	{foldersync.ErrNotOwner, "sync the folder on such a computer, then run this command there with the --data of its running relay or link"},
	{foldersync.ErrOldFormat, `upgrade it with "hearth sync DIR --move-to STREAM". Erasing the old stream then frees its space, and destroys the earlier versions`},
}

func withHint(err error) error {
	if cause.Of(err) == cause.Erased {
		return cause.WithHint(err, `if the stream was erased after a move, follow it with "hearth sync DIR --move-to STREAM"`)
	}

	if cause.Has[tls.RecordHeaderError](err) {
		return cause.WithHint(err, "that server speaks no TLS: check the address in --relay")
	}

	for _, h := range hints {
		if errors.Is(err, h.err) && cause.Hint(err) == "" {
			return cause.WithHint(err, h.hint)
		}
	}
	return err
}

// folderCommand matches a command in a hint that names the synced folder.
var folderCommand = lazyregexp.New(`"hearth ((?:sync|history)[^"]* DIR[^"]*)"`)

// withFolderHint is like withHint, and fills the synced folder and the data folder into the hint's commands.
func withFolderHint(err error, data, dir string) error {
	err = withHint(err)
	if err == nil || !folderCommand().MatchString(cause.Hint(err)) {
		return err
	}

	path := config.Quote(foldersync.Resolve(dir))
	hint := config.CompleteCommands(cause.Hint(err), folderCommand(), data, " DIR", " "+path)
	return cause.WithHint(err, hint)
}
