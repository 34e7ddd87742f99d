package synccmd

import (
	"crypto/tls"
	"errors"

	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/internal/base/cause"
	"hearth/relay/client"
)

const sameData = `use the same --data as for "hearth sync"; if the folder has a new path, sync it there first`

// folderArgs names a synced folder and its data folder in the commands of hints. The zero value
// writes the placeholder DIR.
type folderArgs struct{ data, dir string }

// command returns a quoted command with the arguments that precede and follow the folder.
func (f folderArgs) command(before, after string) string {
	if f.dir == "" {
		return `"hearth ` + before + " DIR" + after + `"`
	}
	return `"` + config.Command(f.data, before+" "+config.Quote(foldersync.Resolve(f.dir))+after) + `"`
}

// withHint adds the remedy for a known cause, unless err has one.
func (f folderArgs) withHint(err error) error {
	switch {
	case cause.Hint(err) != "":
		return err
	case cause.Of(err) == cause.Erased:
		return cause.WithHint(err, "if the stream was erased after a move, follow it with "+f.command("sync", " --move-to STREAM"))
	case cause.Has[tls.RecordHeaderError](err):
		return cause.WithHint(err, "that server speaks no TLS: check the address in --relay")
	}

	startOver := `have the passphrase or the recovery file at hand, run ` + f.command("sync --forget", "") + `, which deletes this computer's folder key, and sync again`
	forgotten := `If you forgot it, use ` + f.command("sync", " --recovery-file RECOVERY_FILE") + `. If no such file covers the folder, first run ` +
		`"hearth recovery add FILE" or "hearth recovery create FILE" on a computer that still syncs it`
	hints := []struct {
		err  error
		hint string
	}{
		{foldersync.ErrMissing, `mount the folder, or sync it at its new path. The other computers then get back the files that they lost during the move.` +
			"\n        To see which files were removed before the folder went missing, run " + f.command("history", " --changes") + "." +
			"\n        If the folder is lost, and you have neither its passphrase nor a recovery file, " +
			`first rescue the files with ` + f.command("history", " --as-of now --to NEW_DIR") + "." +
			"\n        To start over, " + startOver},
		{foldersync.ErrNested, `choose another folder, or first run "hearth sync --forget OTHER_DIR" for the other one`},
		{foldersync.ErrCopy, `pass that data folder to --data. To sync from this data folder instead, stop Hearth on the other folder, and rename that folder`},
		{foldersync.ErrInUse, `pause the folder in the window, or stop the other "hearth sync" or the service hearth-sync`},
		{foldersync.ErrOtherStream, "after a move, leave out --stream, or follow it with --move-to STREAM. To change the stream, " + startOver},
		{localrelay.ErrOtherRelay, `switch back, or upload the folder to the current relay with ` + f.command("sync", " --relay local") + `. Left-off directories are not uploaded`},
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
		{foldersync.ErrOldFormat, `upgrade it with ` + f.command("sync", " --move-to STREAM") + `. Erasing the old stream then frees its space, and destroys the earlier versions`},
	}

	for _, h := range hints {
		if errors.Is(err, h.err) {
			return cause.WithHint(err, h.hint)
		}
	}
	return err
}

func withHint(err error) error { return folderArgs{}.withHint(err) }

func withFolderHint(err error, data, dir string) error { return folderArgs{data, dir}.withHint(err) }

// command is [folderArgs.command] for the session's folder.
func (s *session) command(before, after string) string {
	return folderArgs{s.Data, s.Dir}.command(before, after)
}
