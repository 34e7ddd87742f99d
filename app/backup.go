package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"hearth/app/internal/config"
	"hearth/app/internal/remote"
	"hearth/app/internal/terminal"
	"hearth/relay"
	"hearth/relay/console"
	"hearth/relay/consolehttp"
)

type backupCommand struct {
	config.FolderFlag
	Folder    string         `arg:"" optional:"" name:"folder" type:"path" help:"Destination (default: the saved backup folder, initially backups in the data folder)."`
	Every     *time.Duration `help:"Schedule backups at this interval, such as 12h or 1d, while the relay runs; 0 disables the schedule." placeholder:"TIME"`
	Keep      *int           `help:"Keep this many backups and delete older ones." placeholder:"NUMBER"`
	Recipient *string        `help:"Encrypt backups to this age public key; an empty value disables encryption." placeholder:"age1…"`
	JSON      bool           `help:"Print JSON."`
}

// Help returns the detailed help text.
func (backupCommand) Help() string {
	return `Writes a backup to one timestamped file. The file is read back and verified before older backups are deleted. A running relay keeps serving meanwhile; the data of a stopped relay is read directly.

--every, --keep and --recipient are saved as settings, together with the folder. The folder must exist. Hearth puts a marker file in it to detect an unmounted share. To set up a folder again, such as after replacing its disk, pass it with one of these flags.

Without --recipient anyone who has the file can read it, so it omits the relay's key and the secrets in its settings. A relay restored from it elsewhere gets a new key.

Examples:

  hearth backup
  hearth backup /media/stick
  hearth backup --every 24h --keep 14 --recipient age1… /mnt/nas/hearth`
}

// Run saves any backup settings given as flags and creates a backup.
func (c backupCommand) Run(ctx context.Context, out io.Writer) (err error) {
	folder, err := c.Path()
	if err != nil {
		return err
	}
	to := ""
	if c.Folder != "" {
		if to, err = filepath.Abs(c.Folder); err != nil {
			return err
		}
	}
	r, _, err := remote.Attach(ctx, folder)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	if data, ok := r.(*relay.ReadOnlyRelay); ok {
		s, err := config.Load(config.ForFolder(folder))
		if err == nil {
			err = data.AssumeBackups(s.BackupPlan())
		}
		if err != nil {
			return err
		}
	}
	if c.Every != nil || c.Keep != nil || c.Recipient != nil {
		change := console.BackupChange{BackupEvery: c.Every, BackupKeep: c.Keep, BackupRecipient: c.Recipient}
		if to != "" {
			change.BackupFolder = &to
		}
		if err := changeBackups(ctx, r, folder, change); err != nil {
			return err
		}
		if c.Every != nil && *c.Every == 0 {
			return c.printResult(ctx, out, r, to, nil)
		}
		to = ""
	}
	bar := terminal.NewProgressBar(os.Stderr)
	b, err := r.BackUp(ctx, to, bar.Show)
	bar.Clear()
	if err != nil {
		return err
	}
	return c.printResult(ctx, out, r, to, &b)
}

// changeBackups saves backup settings through the running relay, or directly to the
// settings file if the relay is stopped.
func changeBackups(ctx context.Context, r remote.Reader, folder string, change console.BackupChange) error {
	data, stopped := r.(*relay.ReadOnlyRelay)
	if !stopped {
		running, ok := r.(console.Settings)
		if !ok {
			return errors.New("the relay does not provide its settings")
		}
		_, err := running.Change(ctx, console.Change{BackupChange: change})
		return err
	}
	s, err := config.Load(config.ForFolder(folder))
	if err != nil {
		return err
	}
	if s, err = s.With(console.Change{BackupChange: change}); err != nil {
		return err
	}
	if err := data.PlanBackups(s.BackupPlan(), change.BackupFolder != nil); err != nil {
		return err
	}
	return s.Saved.Write(folder)
}

// backupJSON is the --json output: the new backup and the schedule.
type backupJSON struct {
	Made *consolehttp.Backup `json:"made,omitempty"`
	consolehttp.Backups
}

// printResult prints the new backup, if any, and the schedule. An empty folder means the
// configured one.
func (c backupCommand) printResult(ctx context.Context, out io.Writer, r remote.Reader, folder string, created *console.Backup) error {
	all, err := r.Backups(ctx)
	if err != nil {
		return err
	}
	if folder == "" {
		folder = all.Folder
	}
	if c.JSON {
		result := backupJSON{Backups: consolehttp.BackupsOf(all)}
		if created != nil {
			result.Made = new(consolehttp.BackupOf(*created))
		}
		return terminal.PrintJSON(out, result)
	}
	t := terminal.NewTable(out)
	if created != nil {
		printBackup(t, folder, *created)
	}
	if all.Every > 0 {
		fmt.Fprintf(t, "schedule\tevery %v to %s, keeping the last %d\n", config.Interval(all.Every), terminal.Printable(all.Folder), all.Keep)
	} else {
		fmt.Fprintln(t, "schedule\tnone; use --every 24h for daily backups")
	}
	return t.Flush()
}

func printBackup(t io.Writer, folder string, b console.Backup) {
	fmt.Fprintf(t, "backed up\t%s\n", terminal.Printable(filepath.Join(folder, b.Name)))
	fmt.Fprintf(t, "contents\t%s, %s; %s, verified\n", terminal.Plural(uint64(b.Streams), "stream", "streams"),
		terminal.Plural(b.Entries, "entry", "entries"), terminal.FormatSize(b.Bytes))
	for _, stream := range b.Lacking {
		fmt.Fprintf(t, "MISSING\t%s is corrupt; all older backups are kept\n", terminal.Printable(stream.Name))
	}
	if b.Encrypted {
		fmt.Fprintln(t, "encrypted\tyes; includes the relay's key; restoring needs your secret key")
	} else {
		fmt.Fprintln(t, "encrypted\tno: anyone with the file can read it; the relay's key and secrets are omitted")
	}
}
