package backupcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
)

// recoveryReport is the output of the recovery commands.
type recoveryReport struct {
	File string `json:"file,omitempty"`
	computer.Coverage

	// Only the relay's computer and administrators know these.
	Elsewhere []admin.UncoveredFolder `json:"uncovered_elsewhere,omitempty"` // that this computer does not sync
	Earlier   []earlierBackups        `json:"earlier_backups,omitempty"`
	OnlyCopy  *admin.RecoveryCopy     `json:"only_recovery_file,omitempty"`
	places    recovery.Places
	asked     bool // the relay has answered the owner

	Advice   []string `json:"advice,omitempty"`
	previous string   // the recipient that the command has replaced, if any
}

// earlierBackups counts the backups in one place that need the same earlier recovery file.
type earlierBackups struct {
	Place     string `json:"place"`
	Recipient string `json:"recipient,omitempty"` // earlier versions record none
	Count     int    `json:"count"`
	Newest    string `json:"newest"`
}

// askRelay is like askOwner, but spares the relay a refusal if the link knows that it has no rights.
func (r *recoveryReport) askRelay(ctx context.Context, f config.FolderFlag) error {
	data, err := f.Path()
	if err != nil {
		return err
	}

	linked := attach.FindLink(ctx, data)
	if linked != nil && !linked.State.Report.Time.IsZero() && !linked.State.Report.Admin {
		return errors.New("it is not an administrator")
	}
	return r.askOwner(ctx, f)
}

// askOwner adds what the owner knows of a running or stopped relay.
func (r *recoveryReport) askOwner(ctx context.Context, f config.FolderFlag) error {
	data, err := f.Path()
	if err != nil {
		return err
	}
	if linkIsStopped(ctx, data) {
		return errors.New("the link is not running: " + attach.ResumeHint(data))
	}

	return server.WithOwner(ctx, f, server.Read, func(o admin.Owner) error {
		values, err := relaySettings(ctx, o, data)
		if err != nil {
			return err
		}
		local, offsite, err := listBackups(ctx, o)
		if err != nil {
			return err
		}

		r.asked = true
		r.Recipient = recipientOf(values)
		r.places = recovery.PlacesOf(values, offsite.Bucket)
		r.Earlier = countEarlier(r.Recipient, local, offsite.Backups)

		protection, _ := o.Protection(ctx, admin.ProtectionQuery{}) // the rest of the report does not need it
		r.OnlyCopy = protection.OnlyCopy
		r.Elsewhere = slices.DeleteFunc(protection.Uncovered, func(u admin.UncoveredFolder) bool {
			return slices.ContainsFunc(r.Folders, func(f computer.FolderCoverage) bool { return f.Stream == u.Name })
		})
		return nil
	})
}

// linkIsStopped reports whether a data folder's relay is on another computer and out of reach.
// Any data of its own then belongs to another relay.
func linkIsStopped(ctx context.Context, data string) bool {
	if !config.HasLink(data) {
		return false
	}

	client, _, _ := attach.Owner(ctx, data) // the caller's next step reports an error
	if client != nil {
		_ = client.Close() // cannot fail
	}
	return client == nil
}

// relaySettings returns the settings of a running relay, or the saved ones of a stopped relay.
func relaySettings(ctx context.Context, o admin.Owner, data string) (admin.Values, error) {
	values, err := o.Settings(ctx)
	if err == nil || attach.FindLink(ctx, data) != nil {
		return values, err
	}

	saved, err := config.Load(config.ForFolder(data))
	if err != nil {
		return values, err
	}
	return saved.Values(), nil
}

func recipientOf(v admin.Values) string {
	key, _ := recovery.CleanPublicKey(v.BackupRecipient.Value) // it is valid or empty
	return key
}

func listBackups(ctx context.Context, o admin.Reader) (local admin.Backups, offsite admin.Offsite, err error) {
	if local, err = o.Backups(ctx); err != nil {
		return local, offsite, err
	}

	offsite, err = o.Offsite(ctx)
	return local, offsite, err
}

// countEarlier groups the backups that need another recovery file than that of recipient.
func countEarlier(recipient string, places ...admin.Backups) (groups []earlierBackups) {
	for _, place := range places {
		for _, b := range recovery.NeedOtherKey(slices.Concat(place.Kept, place.Others), recipient) {
			i := slices.IndexFunc(groups, func(g earlierBackups) bool { return g.Place == place.Folder && g.Recipient == b.Recipient })
			if i < 0 {
				i = len(groups)
				groups = append(groups, earlierBackups{Place: place.Folder, Recipient: b.Recipient})
			}
			groups[i].Count++
			groups[i].Newest = max(groups[i].Newest, b.Name)
		}
	}
	return groups
}

// printKeyChange prints the row that says what a new recipient means, or its removal.
func printKeyChange(t io.Writer, previous, recipient string) {
	change := "is now " + recovery.KeyID(recipient) + ", for both the backup folder and the bucket"
	if recipient == "" {
		change = "is removed"
	}
	fmt.Fprintf(t, "KEY CHANGED\tthe key %s; keep the recovery file of key %s for the backups made until now\n", change, recovery.KeyID(previous))
}

func printEarlier(t io.Writer, groups []earlierBackups) {
	for _, g := range groups {
		label := "unknown key"
		file := "the recovery file from before the upgrade, so keep that file"
		if g.Recipient != "" {
			label = "earlier key"
			file = "the recovery file of key " + recovery.KeyID(g.Recipient)
		}
		fmt.Fprintf(t, "%s\t%s\n", label, terminal.Printable(fmt.Sprintf("%s %s: in %s, up to %s",
			english.Plural(g.Count, "backup needs", "backups need"), file, g.Place, g.Newest)))
	}
}

func (r recoveryReport) print(out io.Writer, asJSON bool) error {
	if asJSON {
		return terminal.PrintJSON(out, r)
	}

	t := terminal.NewTable(out)
	row := func(label, text string) { fmt.Fprintf(t, "%s\t%s\n", label, terminal.Printable(text)) }
	if r.File != "" {
		row("file", r.File)
	}

	switch {
	case r.Recipient != "":
		row("public key", r.Recipient)
	case !r.asked:
		row("public key", "unknown: the relay has none, or cannot be asked")
	default:
		row("public key", `none; create a recovery file with "hearth recovery create FILE"`)
	}
	if r.Chosen != "" && r.Chosen != r.Recipient {
		row("chosen here", r.Chosen+"; the relay does not say that its backups use it")
	}
	if places := r.places.Describe(); places != "" {
		row("backups in", places)
	}
	if r.OnlyCopy != nil {
		row("warning", describeOnlyCopy(*r.OnlyCopy))
	}

	if r.previous != "" {
		printKeyChange(t, r.previous, r.Recipient)
	}
	printEarlier(t, r.Earlier)

	var unchosen bool
	for _, f := range r.Folders {
		name := cmp.Or(f.Dir, "the stream "+f.Stream)
		switch f.State {
		case computer.Covered:
			row("covered", name)
		case computer.CoverageUnknown:
			row("unknown", name+": "+f.Reason)
		default:
			row("NOT COVERED", name+": "+f.Reason)
		}
		unchosen = unchosen || f.State == computer.CoverageUnchosen
	}
	for _, f := range r.Elsewhere {
		row("NOT COVERED", f.Folder+": this computer does not sync it")
	}

	if r.Recipient != "" && (unchosen || len(r.Elsewhere) > 0) {
		row("advice", `keep the passphrase of each folder that is not covered, or run "hearth recovery add FILE" on a computer that syncs it`)
	}
	for _, text := range r.Advice {
		row("advice", text)
	}
	return t.Flush()
}
