package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/protocol"
)

// Verify is the verify command.
type Verify struct {
	config.FolderFlag
	Stream string `arg:"" optional:"" name:"name" help:"Stream to verify (default: all data)."`
	Space  string `help:"Space of the stream." default:"default" placeholder:"SPACE"`
	JSON   bool   `help:"Print JSON."`

	Repair       bool   `help:"Repair the blobs, and a stopped relay's database, from the backups."`
	From         string `help:"Also search this backup folder or file on the relay's computer, or s3://BUCKET/PREFIX instead of the off-site bucket." placeholder:"BACKUP" type:"path"`
	RecoveryFile string `aliases:"identity" help:"Recovery file for encrypted backups. The relay must be stopped. Also named --identity." placeholder:"FILE" type:"path"`
	bucketFlags

	AcceptLoss      bool `help:"Repair the database even if that loses data that no readable backup holds."`
	RestoreIdentity bool `help:"Take a changed or damaged identity key back from an encrypted backup."`

	GiveUp     bool `help:"After the repair, delete the blobs of an app's stream that are still lost."`
	NotAFolder bool `name:"not-a-folder" help:"Allow --give-up in a space that may hold synced folders."`
	Yes        bool `help:"Give up without confirmation."`
}

// Help returns the detailed help text.
func (Verify) Help() string {
	return `Checks the database, the hash chain of each stream and the hash of each blob. The relay may be running or stopped. Without --repair, nothing is changed. To check a backup instead, use "hearth restore --dry-run".

--repair takes damaged entries and blobs from the backup folder and the off-site bucket. To repair the database, stop the relay first. The repair keeps the damaged file. If it would lose anything, it lists the loss and asks.

Warning: --give-up deletes the damaged blobs of an app's stream for good. Use it only if no backup and no device has them. The relay must run. For a synced folder, use "hearth cleanup DIR --give-up" instead.

The exit code is 0 if all data is intact, or has been repaired, also with an accepted loss. It is 1 if any data is still corrupt or a repair has failed, and 2 for invalid arguments.

Examples:

  hearth verify
  hearth verify notes
  hearth verify --repair
  hearth verify --repair --from /media/stick/hearth
  hearth verify --repair --recovery-file recovery.txt
  hearth verify notes --space notes --repair --give-up
  hearth verify --json --data /srv/hearth`
}

// errCorrupt reports that verification found corrupt data.
var errCorrupt = errors.New("the data is corrupt")

// Validate refuses flags that only a repair uses.
func (c Verify) Validate() error {
	if !c.Repair && (c.From != "" || c.RecoveryFile != "" || c.bucketFlags != bucketFlags{}) {
		return errors.New("--from, --recovery-file, --endpoint and --region need --repair")
	}
	if !c.Repair && (c.AcceptLoss || c.RestoreIdentity) {
		return errors.New("--accept-loss and --restore-identity need --repair")
	}
	if !c.GiveUp && (c.NotAFolder || c.Yes) {
		return errors.New("--not-a-folder and --yes need --give-up")
	}
	if c.GiveUp && (!c.Repair || c.Stream == "" || c.JSON) {
		return errors.New("--give-up needs --repair and the name of a stream, and cannot print JSON")
	}
	return nil
}

// Run verifies the stored data.
func (c Verify) Run(ctx context.Context, out io.Writer) error {
	if c.namesBackup() {
		return cause.WithHint(fmt.Errorf("%s is not the name of a stream", c.Stream), "to verify a backup, run: hearth restore --dry-run "+escape.ShellWord(runtime.GOOS, c.Stream))
	}
	if c.Repair {
		return c.runRepair(ctx, out)
	}

	return server.WithKeeper(ctx, c.FolderFlag, server.Read, func(o admin.Keeper) error {
		v, err := c.verify(ctx, o)
		if err != nil {
			return err
		}

		if c.JSON {
			err = terminal.PrintJSON(out, verificationJSON{Sound: v.Sound(), Verification: v})
		} else {
			err = c.printVerification(out, v, admin.Repair{}, false)
		}
		return verdict(v.Sound(), err)
	})
}

// verificationJSON is the --json output.
type verificationJSON struct {
	Sound bool `json:"sound"`
	admin.Verification
}

// namesBackup reports whether the argument is a path or an address, which no stream has as its name.
func (c Verify) namesBackup() bool {
	_, err := protocol.ParseName(c.Stream)
	return err != nil && (strings.ContainsAny(c.Stream, `/\`) || backup.HasBackupSuffix(c.Stream))
}

// only returns the selected stream, or zero for all.
func (c Verify) only() admin.StreamRef {
	if c.Stream == "" {
		return admin.StreamRef{}
	}
	return admin.StreamRef{Space: c.Space, Name: c.Stream}
}

func (c Verify) verify(ctx context.Context, r admin.Verifier) (admin.Verification, error) {
	bar := terminal.NewProgressBar(os.Stderr)
	defer bar.Clear()

	v, err := r.Verify(ctx, c.only(), bar.Show)
	if errors.Is(err, admin.ErrNotFound) {
		err = terminal.StreamNotFound(c.only())
		if _, statErr := os.Stat(c.Stream); statErr == nil {
			err = cause.WithHint(err, "to verify a backup, run: hearth restore --dry-run "+c.Stream)
		}
	}
	return v, err
}

// verdict returns the command's error once it has printed its result.
func verdict(sound bool, printErr error) error {
	if printErr == nil && !sound {
		return &terminal.PrintedError{Err: errCorrupt}
	}
	return printErr
}

// printVerification prints the result. unfinished means that an error follows, which has the advice.
func (c Verify) printVerification(out io.Writer, v admin.Verification, repair admin.Repair, unfinished bool) error {
	t := terminal.NewTable(out)
	fmt.Fprintf(t, "checked\t%s\n", verifyStats(v))
	switch {
	case c.Stream != "":
	case v.Whole:
		fmt.Fprintln(t, "file\tall database pages checked")
	case c.Repair:
		fmt.Fprintln(t, "file\tdatabase pages not checked during a repair")
	default:
		fmt.Fprintln(t, "file\tdatabase pages not checked while the relay runs; backups are verified in full")
	}
	for _, d := range v.Damaged {
		fmt.Fprintf(t, "CORRUPT\t%s at position %d: %s\n", describeStream(d.StreamRef), d.Position, terminal.Printable(d.Reason))
	}
	for _, f := range v.Faults {
		fmt.Fprintf(t, "CORRUPT\t%s\n", terminal.Printable(f))
	}
	printRepair(t, repair)

	lostBlobs := len(v.BlobFaults) > 0
	v = v.WithoutBlobFaults()
	switch {
	case unfinished:
		fmt.Fprintln(t, "result\tcorrupt: the repair is not complete")
	case !v.Sound() && c.Repair:
		fmt.Fprintln(t, "result\tcorrupt: to repair the database, stop the relay and run this command on its computer, or choose Repair in its window")
	case !v.Sound():
		fmt.Fprintln(t, "result\tcorrupt: nothing was changed; stop the relay, and run hearth verify --repair")
	case lostBlobs:
		fmt.Fprintln(t, "result\tcorrupt: nothing was changed; run hearth verify --repair to take sound copies from the backups")
	case !repair.Complete():
		fmt.Fprintln(t, "result\tcorrupt: to search another backup, add --from.")
		fmt.Fprintln(t, "\t"+admin.CleanupAdvice)
		fmt.Fprintln(t, "\tTo give up what has no copy, run hearth cleanup DIR --give-up.")
		fmt.Fprintln(t, "\t"+admin.GiveUpAppAdvice)
	default:
		fmt.Fprintln(t, "result\tintact: all hash chains are valid and complete")
	}
	return t.Flush()
}

// verifyStats formats the amount of data verified and the throughput.
func verifyStats(v admin.Verification) string {
	text := english.Plural(v.Streams, "stream", "streams") + ", " + english.Plural(int(v.Entries), "entry", "entries")
	if v.Blobs > 0 {
		text += ", " + english.Plural(int(v.Blobs), "blob", "blobs")
	}

	size := v.Bytes + v.BlobBytes
	text += fmt.Sprintf(", %s in %v", humanize.Bytes(size), v.Took.Round(time.Millisecond))
	if v.Took >= time.Second { // shorter runs give no meaningful rate
		text += fmt.Sprintf(" (%s/s)", humanize.Bytes(uint64(float64(size)/v.Took.Seconds())))
	}
	return text
}
