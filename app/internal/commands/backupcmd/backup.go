package backupcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/base/input"
	"hearth/internal/bucket"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/datafolder"
)

// Backup is the backup command.
type Backup struct {
	config.FolderFlag
	Folder         string            `arg:"" optional:"" name:"folder" type:"path" help:"Destination: a folder, or s3://BUCKET/PREFIX (default: the saved backup folder, initially backups in the data folder)."`
	Every          *time.Duration    `help:"Schedule backups at this interval, such as 12h or 1d, while the relay runs; 0 disables the schedule." placeholder:"TIME" type:"interval"`
	At             *config.TimeOfDay `help:"Schedule backups at this time of day on the relay: daily, or at an interval of whole days. With off, the interval counts from the last backup." placeholder:"HH:MM"`
	Keep           *int              `help:"Keep this many backups and delete older ones." placeholder:"NUMBER"`
	KeepWeekly     *int              `help:"Also keep the first backup of this many weeks, such as 4." placeholder:"NUMBER"`
	KeepMonthly    *int              `help:"Also keep the first backup of this many months, such as 12." placeholder:"NUMBER"`
	Recipient      *string           `help:"Encrypt backups to this age public key; an empty value disables encryption." placeholder:"age1…"`
	Incremental    *bool             `help:"Copy the content of synced folders and the older entries once, into backup-blobs, instead of into every backup." negatable:""`
	AcceptSameDisk *bool             `help:"Dismiss the problem of backups on the data's disk, for example because that disk is mirrored." negatable:""`
	bucketFlags
	Limit        *config.Rate `help:"Limit uploads to a bucket to this many bytes per second, such as 2MB; 0 lifts the limit." placeholder:"SIZE" type:"size"`
	Forget       bool         `help:"Remove the bucket and its key from the settings. Its backups stay."`
	Reread       bool         `help:"Check all earlier backups, replace the damaged copies in backup-blobs, and delete no backup. From a bucket, this downloads everything."`
	DeleteOthers bool         `help:"Make no backup. List the backups that hold data which this relay lacks, and delete them after confirmation."`
	Yes          bool         `help:"Do not ask for confirmation."`
	JSON         bool         `help:"Print JSON."`
}

// Help returns the detailed help text.
func (Backup) Help() string {
	return `Writes a backup to one file, which is read back and verified before older backups are deleted. The relay may be running or stopped. The destination is a folder that exists on the relay's computer, or a bucket. A bucket's key comes from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.

--every, --at, the --keep flags, --recipient and --incremental are saved as settings, together with the destination. A new incremental schedule without --keep flags keeps 7 days, 4 weeks and 12 months. Run "hearth recovery create FILE" first, which encrypts all later backups.

Warning: an unencrypted backup omits the relay's identity key and secrets. An incremental backup needs the folder backup-blobs beside it, so copy or move the backup folder as a whole.

The exit code is 1 if the backup lacks content or its bucket puts it at risk. Its file is kept.

Examples:

  hearth backup
  hearth backup /media/stick
  hearth backup --every 24h --incremental /mnt/nas/hearth
  hearth backup --incremental --at 03:00 --keep-weekly 4 --keep-monthly 12 /mnt/nas/hearth
  hearth backup --every 24h --recipient age1… --endpoint https://s3.example.com s3://my-bucket/hearth`
}

// Run saves any backup settings given as flags and creates a backup.
func (c Backup) Run(ctx context.Context, out io.Writer) error {
	data, err := c.Path()
	if err != nil {
		return err
	}

	if err := c.check(c.Folder); err != nil {
		return err
	}
	if err := c.checkDeleteOthers(); err != nil {
		return err
	}

	if !bucket.IsURL(c.Folder) {
		if c.Limit != nil || c.Forget {
			return errors.New("--limit and --forget need a bucket, such as s3://BUCKET/PREFIX")
		}
		if c.Folder, err = folderOnRelay(ctx, data, c.Folder); err != nil {
			return err
		}
	}

	err = server.WithOwner(ctx, c.FolderFlag, c.mode(data), func(o admin.Owner) error {
		switch {
		case c.DeleteOthers:
			return c.deleteOthers(ctx, o, out)
		case bucket.IsURL(c.Folder):
			return c.backUpOffsite(ctx, o, out)
		}
		return c.backUp(ctx, o, out)
	})
	if cause.Of(err) == cause.CorruptDatabase {
		return cause.ReplaceHint(err, repairHint)
	}
	return err
}

const repairHint = `stop the relay, run "hearth verify --repair", and back up again`

// mode returns [server.Rescue] for a single backup to a named folder, which rescues a linked computer's
// leftover data. A backup to the plan's own folder is no rescue, because it deletes older backups.
func (c Backup) mode(data string) server.ReadMode {
	namesFolder := c.Folder != "" && !bucket.IsURL(c.Folder)
	if !namesFolder || c.DeleteOthers || c.change() != (admin.BackupChange{}) {
		return server.Configure
	}

	settings, _ := config.Load(config.ForFolder(data)) // the backup reports the error
	planned := cmp.Or(settings.BackupPlan().Folder, relay.BackupFolder(data))
	if datafolder.SameFile(c.Folder, planned) {
		return server.Configure
	}
	return server.Rescue
}

// folderOnRelay makes the path of a backup folder absolute, unless it is empty or the data
// folder is linked to another computer.
func folderOnRelay(ctx context.Context, data, folder string) (_ string, err error) {
	linked := attach.FindLink(ctx, data)
	if linked != nil {
		fmt.Fprintf(os.Stderr, "Backup folders are on the relay %s, not on this computer.\n", escape.Quote(linked.State.Relay))
	} else if folder != "" {
		if folder, err = filepath.Abs(folder); err != nil {
			return "", err
		}
	}
	return folder, checkRelayPath(data, folder)
}

// checkRelayPath refuses a path that would change in the request to a running relay.
func checkRelayPath(data, path string) error {
	if run, _ := attach.ReadRunFile(data); run == nil { // the command reports an unreadable file later
		return nil
	}
	return input.CheckUTF8Path(path)
}

// change returns the settings that the flags give.
func (c Backup) change() admin.BackupChange {
	return admin.BackupChange{
		BackupEvery: c.Every, BackupAt: (*string)(c.At), BackupKeep: c.Keep, BackupKeepWeekly: c.KeepWeekly, BackupKeepMonthly: c.KeepMonthly,
		BackupRecipient: c.Recipient, BackupIncremental: c.Incremental, BackupAcceptSameDisk: c.AcceptSameDisk,
	}
}

func (c Backup) backUp(ctx context.Context, o admin.Owner, out io.Writer) error {
	if err := c.confirmRetention(ctx, o, c.Folder); err != nil {
		return err
	}

	to := c.Folder
	change := c.change()
	var a *adviser
	if change != (admin.BackupChange{}) {
		var err error
		if a, err = c.newAdviser(ctx, o, out); err != nil {
			return err
		}

		if to != "" {
			change.BackupFolder = &to
		}
		if _, err := o.Change(ctx, admin.Change{BackupChange: change}); err != nil {
			return err
		}
		if err := a.reportChange(ctx); err != nil {
			return err
		}
		if err := completeFolderPlan(ctx, o, a.before, a.after); err != nil {
			return err
		}
		if c.Every != nil && *c.Every == 0 {
			return c.printResult(ctx, out, o, to, nil)
		}
		to = ""
	}

	defer a.advise(admin.Bucket{}, admin.Bucket{}) // also if the backup fails, because the plan is saved
	if err := c.requestReread(ctx, o); err != nil {
		return err
	}

	bar := terminal.NewProgressBar(os.Stderr)
	b, err := o.BackUp(ctx, to, bar.Show)
	bar.Clear()
	if err != nil {
		return err
	}
	if err := c.printResult(ctx, out, o, to, &b); err != nil {
		return err
	}
	return checkComplete(b)
}

// requestReread applies --reread to the backup that follows.
func (c Backup) requestReread(ctx context.Context, o admin.Keeper) error {
	if !c.Reread {
		return nil
	}
	return o.RereadCopies(ctx, admin.Reread{Offsite: bucket.IsURL(c.Folder)})
}

// checkComplete fails for a backup that cannot bring everything back.
func checkComplete(b admin.Backup) error {
	switch {
	case len(b.Lacking) > 0:
		return cause.New("the backup is incomplete: it omits corrupt streams", repairHint)
	case b.LostBlobs > 0:
		return cause.WithHint(errors.New("the backup is incomplete: it lacks missing or corrupt blobs"),
			`run "hearth verify --repair", and back up again. `+admin.CleanupAdvice)
	case b.Risk != "":
		return errors.New("the backup is at risk: its bucket may not return it")
	}
	return nil
}

// backupJSON is the --json output: the new backup and the schedule.
type backupJSON struct {
	Made *admin.Backup `json:"made,omitempty"`
	admin.Backups
}

// printResult prints the new backup, if any, and the schedule. An empty folder means the
// configured one.
func (c Backup) printResult(ctx context.Context, out io.Writer, o admin.Owner, folder string, created *admin.Backup) error {
	all, err := o.Backups(ctx)
	if err != nil {
		return err
	}
	folder = cmp.Or(folder, all.Folder)
	if c.JSON {
		return printBackupJSON(out, all, created)
	}
	t := terminal.NewTable(out)
	if created != nil {
		printBackup(t, filepath.Join(folder, created.Name), *created)
	}
	PrintSchedule(t, all)
	if created != nil && c.change() != (admin.BackupChange{}) {
		printFullCost(ctx, t, o, *created)
	}
	if created != nil && !created.Guest && folder == all.Folder {
		printOthers(t, all, "")
	}
	if created != nil && c.Folder == "" {
		printSkippedBucket(ctx, t, o)
	}
	return t.Flush()
}

// printSkippedBucket says that a backup without a destination has not reached the scheduled bucket.
// It would otherwise pass for the cure of that bucket's problems.
func printSkippedBucket(ctx context.Context, t io.Writer, o admin.Reader) {
	offsite, err := o.Offsite(ctx)
	if err == nil && offsite.Bucket.URL != "" && offsite.Backups.Every > 0 {
		fmt.Fprintf(t, "off-site\tnot included; to back up there now, run hearth backup %s\n", terminal.Printable(offsite.Bucket.URL))
	}
}

func printBackupJSON(out io.Writer, all admin.Backups, created *admin.Backup) error {
	return terminal.PrintJSON(out, backupJSON{Made: created, Backups: all})
}

// printOthers mentions the backups that are not pruned. argument selects their place in a command.
func printOthers(t io.Writer, all admin.Backups, argument string) {
	if len(all.Others) > 0 {
		fmt.Fprintf(t, "KEPT\t%s data that this relay lacks, up to %s; restore one, or run hearth backup --delete-others%s\n",
			english.Plural(len(all.Others), "backup holds", "backups hold"), terminal.Printable(all.Others[0].Name), terminal.Printable(argument))
	}
}

func printBackup(t io.Writer, path string, b admin.Backup) {
	verdict := "verified"
	switch {
	case b.LostBlobs > 0 || len(b.Lacking) > 0:
		verdict = "incomplete"
	case b.Risk != "":
		verdict = "at risk"
	}

	fmt.Fprintf(t, "backed up\t%s\n", terminal.Printable(path))
	fmt.Fprintf(t, "contents\t%s, %s; %s, %s\n", english.Plural(b.Streams, "stream", "streams"),
		english.Plural(int(b.Entries), "entry", "entries"), humanize.Bytes(b.Bytes), verdict)
	if b.PackBytes > 0 {
		fmt.Fprintf(t, "packs\t%s of older entries in backup-blobs, which a restore needs\n", humanize.Bytes(b.PackBytes))
	}
	if b.Incremental && b.BlobBytes+uint64(b.LostBlobs) > 0 {
		fmt.Fprintf(t, "blobs\t%s in backup-blobs, which a restore needs; %s copied\n", humanize.Bytes(b.BlobBytes), humanize.Bytes(b.CopiedBytes))
	}
	if b.Risk != "" {
		fmt.Fprintf(t, "AT RISK\t%s\n", terminal.Printable(b.Risk))
	}
	if b.LostBlobs > 0 {
		fmt.Fprintf(t, "MISSING\t%s missing or corrupt on the relay; run hearth verify --repair\n", english.Plural(b.LostBlobs, "blob is", "blobs are"))
	}
	for _, stream := range b.Lacking {
		fmt.Fprintf(t, "MISSING\t%s is corrupt; all older backups are kept; run hearth verify --repair\n", terminal.Printable(stream.Name))
	}
	for _, finding := range b.Findings {
		fmt.Fprintf(t, "FOUND\t%s\n", terminal.Printable(finding))
	}
	if b.Guest {
		fmt.Fprintln(t, "NOT COUNTED\tanother copy of this relay owns the folder: a restore uses this backup only if you name it, no older backup is deleted, and the schedule waits for hearth takeover")
	}
	if b.Encrypted {
		fmt.Fprintln(t, "encrypted\tyes; includes the relay's identity key; restoring needs your recovery file")
	} else {
		fmt.Fprintln(t, "encrypted\tno: anyone with the file can read it; the relay's identity key and secrets are omitted")
	}
}
