package backupcmd

import (
	"context"
	"fmt"
	"io"
	"os"

	"hearth/app/internal/terminal"
	"hearth/relay/admin"
	"hearth/relay/backup/recovery"
)

// adviser explains what a change of the backup settings means for the recovery file.
type adviser struct {
	owner admin.Owner
	data  string
	out   io.Writer

	before, after admin.Values
	keyMissing    bool // backups are refused, because the earlier ones are encrypted and no recipient is set
}

// newAdviser reads the settings. Call it before they change. With --json, it prints to standard error.
func (c Backup) newAdviser(ctx context.Context, o admin.Owner, out io.Writer) (a *adviser, err error) {
	a = &adviser{owner: o, out: out}
	if c.JSON {
		a.out = os.Stderr
	}

	if a.data, err = c.Path(); err != nil {
		return nil, err
	}
	a.before, err = relaySettings(ctx, o, a.data)
	return a, err
}

// reportChange says which backups need the earlier file if the key has changed. It precedes the
// backup, which may fail or take weeks.
func (a *adviser) reportChange(ctx context.Context) (err error) {
	if a.after, err = relaySettings(ctx, a.owner, a.data); err != nil {
		return err
	}

	state, err := a.owner.Backups(ctx)
	if err != nil {
		return err
	}
	a.keyMissing = state.KeyMissing

	previous := recipientOf(a.before)
	recipient := recipientOf(a.after)
	if previous == "" || previous == recipient {
		return nil
	}

	local, offsite, err := listBackups(ctx, a.owner)
	if err != nil {
		return err
	}

	t := terminal.NewTable(a.out)
	printKeyChange(t, previous, recipient)
	printEarlier(t, countEarlier(recipient, local, offsite.Backups))
	return t.Flush()
}

// advise ends a set-up. For a backup folder, both buckets are zero. It does nothing if a is nil.
func (a *adviser) advise(bucketBefore, bucketAfter admin.Bucket) {
	if a == nil || a.keyMissing { // the backup's error has the remedy
		return
	}

	before := recovery.PlacesOf(a.before, bucketBefore)
	after := recovery.PlacesOf(a.after, bucketAfter)
	recipient := recipientOf(a.after)

	var advice string
	switch {
	case recipient == "":
		advice = `Run "hearth recovery create FILE". That file encrypts the backups, and opens the synced folders without their passphrases.`
	case recipient != recipientOf(a.before):
		advice = `Run "hearth recovery add FILE", so that the file says where the backups are and covers this computer's folders. Then ` + keepAdvice(after) + "."
	case after != before:
		advice = "The recovery file may not name " + after.Describe() + ` yet. Run "hearth recovery add FILE". Then ` + keepAdvice(after) + "."
	default:
		advice = "A restore needs recovery key " + recovery.KeyID(recipient) + ": " + keepAdvice(after) + "."
	}
	fmt.Fprintf(a.out, "\n%s\n", terminal.Printable(advice))
}
