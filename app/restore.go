package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"hearth/app/internal/config"
	"hearth/app/internal/remote"
	"hearth/app/internal/restore"
	"hearth/app/internal/terminal"
	"hearth/internal/bucket"
	"hearth/relay"
	"hearth/relay/backup"
	"hearth/relay/console"
)

type restoreCommand struct {
	config.FolderFlag
	File string `arg:"" help:"Backup file, or s3://BUCKET/PREFIX[/NAME]." type:"path"`
	bucketFlags
	Identity string `help:"Recovery file, or secret key file from age-keygen, for an encrypted backup." placeholder:"FILE" type:"path"`
	Force    bool   `help:"Restore even if the current data has entries that the backup lacks, or blobs of the backup are missing or damaged. The current data is moved aside."`
}

// Help returns the detailed help text.
func (restoreCommand) Help() string {
	return `Verifies a backup and restores it. The relay must be stopped.

From a bucket, it restores the newest backup unless the address ends with the name of one. If the backups there are of several databases, it lists them and needs a name. The key comes from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or from the stored secrets. An interrupted restore resumes.

An incremental backup needs the folder backup-blobs beside it. A backup with missing or damaged blobs requires --force, which restores everything else and keeps what is left of them.

Existing data is never removed: it is moved to before-restore-TIME in the data folder. If it is newer than the backup or differs from it, the restore requires --force. Each stream is listed with one of these results:

  same       unchanged; readers are unaffected
  forward    the backup has more entries; readers are unaffected
  new        did not exist before
  back       ends earlier; readers past that point must resync
  diverged   history differs; readers must resync
  replaced   another stream has this name now; readers must resync
  gone       not in the backup; readers get "not found"

Examples:

  hearth restore /mnt/nas/hearth/hearth-20261130T081500Z.backup
  hearth restore --identity key.txt --data /srv/hearth hearth-20261130T081500Z.backup.age
  hearth restore --identity key.txt --endpoint https://s3.example.com s3://my-bucket/hearth`
}

// Run restores a backup.
func (c restoreCommand) Run(ctx context.Context, out io.Writer) error {
	folder, err := c.Path()
	if err != nil {
		return err
	}
	request, err := c.request(folder)
	if err != nil {
		return err
	}
	err = refuseIfLinked(ctx, folder, func(s restore.Service) string { return s.Command(request) })
	if err != nil {
		return err
	}

	bar := terminal.NewProgressBar(os.Stderr)
	r, err := restore.Open(folder, request, bar.Show)
	if err != nil {
		return err
	}
	defer r.Source.Close()
	r.Force = c.Force
	result, err := restore.Run(ctx, r, folder)
	bar.Clear()
	if err != nil {
		return c.explainError(out, folder, err)
	}
	t := terminal.NewTable(out)
	fmt.Fprintf(t, "restored\t%s, created %s\n", terminal.Printable(cmp.Or(result.URL, filepath.Base(c.File))), terminal.FormatTime(result.Made))
	fmt.Fprintf(t, "to\t%s\n", folder)
	if result.Aside != "" {
		fmt.Fprintf(t, "old data\tmoved to %s\n", result.Aside)
	}
	switch {
	case result.ID == "":
		fmt.Fprintln(t, "relay\tgets a new key and ID on its next start; unencrypted backups omit the key")
	case result.ID != result.OldID:
		fmt.Fprintf(t, "relay\tID %s restored\n", result.ID)
	}
	if result.PairAgain {
		fmt.Fprintln(t, "devices\tmust pair again or install the new CA; only encrypted backups keep the relay's identity")
	}
	saved, err := config.ReadFile(folder)
	if result.ID != result.OldID && (saved.OffsiteBucket != nil || saved.BlobStore != nil) {
		fmt.Fprintln(t, "buckets\tnot used until you run hearth takeover; skip that if this is only a test")
	}
	if (result.ID != result.OldID || result.ID == "") && saved.BackupFolder != nil {
		fmt.Fprintln(t, "backups\tif another data folder owns the backup folder, the schedule waits for hearth takeover; skip that if this is only a test")
	}
	if err == nil && saved.Automations != nil {
		resources := saved.Automations.Resources()
		if result.ID == "" && len(resources.Secrets) == 0 {
			fmt.Fprintln(t, "secrets\tunencrypted backups omit them; enter those that your rules use again")
		}
		for _, c := range resources.Channels {
			if c.Warning != "" {
				fmt.Fprintf(t, "channel\t%s: %s\n", terminal.Printable(c.Name), c.Warning)
			}
		}
	}
	for _, key := range result.LostKeys {
		fmt.Fprintf(t, "lost key\t%s is not active in the backup; its device must pair again\n", describeKey(key))
	}
	for _, key := range result.ActivatedKeys {
		fmt.Fprintf(t, "activated key\t%s; if you revoked it after the backup, revoke it again\n", describeKey(key))
	}
	for _, hook := range result.LostHooks {
		fmt.Fprintf(t, "lost hook\t%s is not in the backup; add it again and update its sender\n", describeHook(hook))
	}
	for _, hook := range result.ActivatedHooks {
		fmt.Fprintf(t, "activated hook\t%s; if you deleted it after the backup, delete it again\n", describeHook(hook))
	}
	for _, name := range result.Lacking {
		fmt.Fprintf(t, "MISSING\t%s was corrupt when the backup was created\n", terminal.Printable(name))
	}
	for _, ref := range result.LackingBlobs {
		fmt.Fprintf(t, "MISSING\t%s lacks blobs; run hearth verify --repair, or sync a computer that has the files\n", describeStream(ref))
	}
	if result.DamagedFile {
		fmt.Fprintln(t, "DAMAGED\tthe backup's file fails its checksum; the entries are verified, but check the settings, keys and rules")
	}
	if err := t.Flush(); err != nil {
		return err
	}
	return printStreamChanges(out, result.Streams)
}

// request returns what the arguments select.
func (c restoreCommand) request(folder string) (r console.RestoreRequest, err error) {
	r.RecoveryFile = c.Identity
	if !bucket.IsURL(c.File) {
		r.File = c.File
		return r, c.check(c.File)
	}

	r.Bucket, err = c.resolve(c.File, restore.SavedBucket(folder))
	return r, err
}

func describeStream(ref console.StreamRef) string {
	if ref.Space == defaultSpace {
		return terminal.Printable(ref.Name)
	}
	return terminal.Printable(ref.Name + " in " + ref.Space)
}

// explainError adds a hint to err. If the data is newer than the backup, it also lists
// the streams.
func (c restoreCommand) explainError(out io.Writer, folder string, err error) error {
	if newer, ok := errors.AsType[*relay.NewerError](err); ok {
		if err := printStreamChanges(out, newer.Streams); err != nil {
			return err
		}
		return terminal.WithHint(err, "use --force to move the current data aside and restore, or choose another folder with --data")
	}
	if incomplete, ok := errors.AsType[*relay.IncompleteError](err); ok {
		if err := printStreamChanges(out, incomplete.Streams); err != nil {
			return err
		}
		return terminal.WithHint(err, "copy the whole backup folder, choose another backup, or use --force, "+
			"which restores everything else and keeps the damaged blobs, marked as corrupt")
	}
	if errors.Is(err, backup.ErrKeyFile) {
		return fmt.Errorf("%s: %w", c.Identity, err)
	}
	if locked, ok := errors.AsType[*backup.DecryptError](err); ok {
		if c.Identity == "" {
			return terminal.WithHint(err, "pass the secret key file with --identity")
		}
		if locked.Err == nil {
			err = fmt.Errorf("%s: %w: it is empty", c.Identity, backup.ErrKeyFile)
		}
		return terminal.WithHint(err, "instead of "+c.Identity+", pass the file that age-keygen wrote for this backup's recipient")
	}
	return remote.AlreadyRunning(folder, err)
}

// printStreamChanges lists how the restore affects each stream.
func printStreamChanges(out io.Writer, streams []relay.RestoredStream) error {
	if len(streams) == 0 {
		return nil
	}
	t := terminal.NewTable(out)
	fmt.Fprintln(t, "STREAM\tBEFORE\tAFTER\tRESULT\tREADERS")
	for _, s := range streams {
		readers := "unaffected"
		if s.Fate.Noticed() {
			readers = "affected"
		}
		fmt.Fprintf(t, "%s\t%d\t%d\t%s\t%s\n", describeStream(s.StreamRef), s.Before, s.Head, s.Fate, readers)
	}
	return t.Flush()
}
