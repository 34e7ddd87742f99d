package backups

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	"hearth/internal/data/foldername"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// maxNamedFolders keeps a dialog within a small window.
const maxNamedFolders = 6

// keyNote says if a backup needs another recovery file than new backups do.
func keyNote(b admin.Backup, recipient string) string {
	if b.Recipient == "" || recovery.KeyID(b.Recipient) == recovery.KeyID(recipient) {
		return ""
	}
	return "needs the earlier recovery file, key " + recovery.KeyID(b.Recipient)
}

// keyState is what the relay and this computer know of the recovery file.
type keyState struct {
	recipient     string // "" if backups are not encrypted
	values        admin.Values
	sameDisk      bool // the backup folder shares a disk with the data
	inMemory      bool // the backups are lost in a restart
	places        recovery.Places
	local, remote []admin.Backup // in the folder and in the bucket
	coverage      computer.Coverage

	onlyCopy  *admin.RecoveryCopy     // the recovery file, if its only known copy is on the relay's computer
	uncovered []admin.UncoveredFolder // the folders of this computer that the relay reminds of
	elsewhere []string                // the names of the other uncovered folders
}

func loadKeyState(ctx context.Context, env *shell.Env) (s keyState, err error) {
	if env.Folders != nil {
		if s.coverage, err = env.Folders.Coverage(ctx); err != nil {
			return s, err
		}
	}
	if env.Owner == nil {
		s.recipient = s.coverage.Recipient
		return s, nil
	}

	values, err := env.Owner.Settings(ctx)
	if err != nil {
		return s, err
	}
	s.values = values
	s.recipient, _ = recovery.CleanPublicKey(values.BackupRecipient.Value) // the relay has checked it

	local, err := env.Owner.Backups(ctx)
	if err != nil {
		return s, err
	}
	s.local = slices.Concat(local.Kept, local.Others)
	s.sameDisk = local.SameDisk

	offsite, err := env.Owner.Offsite(ctx)
	if err != nil {
		return s, err
	}
	s.remote = slices.Concat(offsite.Backups.Kept, offsite.Backups.Others)
	s.places = recovery.PlacesOf(values, offsite.Bucket)

	protection, _ := env.Owner.Protection(ctx, admin.ProtectionQuery{}) // Overview reports a failure
	s.onlyCopy = protection.OnlyCopy
	s.inMemory = protection.State == admin.ProtectionInMemory
	for _, u := range protection.Uncovered {
		if slices.ContainsFunc(s.coverage.Folders, func(f computer.FolderCoverage) bool { return f.Stream == u.Name }) {
			s.uncovered = append(s.uncovered, u)
		} else {
			s.elsewhere = append(s.elsewhere, u.Folder)
		}
	}
	return s, nil
}

// changeNote says what it means to replace the recipient by publicKey, which is "" for a new key.
func (s keyState) changeNote(publicKey string) string {
	note := "The new recovery key applies to both the backup folder and the bucket. Each other computer needs the new file once, to cover its folders."

	var parts []string
	count := func(place string, list []admin.Backup) {
		if earlier := recovery.NeedOtherKey(list, publicKey); len(earlier) > 0 {
			parts = append(parts, format.Plural(len(earlier), "backup", "backups")+" in the "+place)
		}
	}
	count("folder", s.local)
	count("bucket", s.remote)

	note += " Keep the earlier file, key " + recovery.KeyID(s.recipient) + ", for the backups made until now"
	if len(parts) > 0 {
		note += ": " + strings.Join(parts, " and ")
	}
	return note + "."
}

// keyChoice is a key that the user has created or chosen.
type keyChoice struct {
	publicKey string
	path      string // of its file, which is on disk; "" for a pasted key
}

// folderNames returns the names of this computer's folders that match.
func folderNames(c computer.Coverage, match func(computer.FolderCoverage) bool) (names []string) {
	for _, f := range c.Folders {
		switch {
		case !match(f):
		case f.Dir == "":
			names = append(names, foldername.Readable(f.Stream))
		default:
			names = append(names, filepath.Base(f.Dir))
		}
	}
	return names
}

func folderList(names []string) string { return quoteNames(names, maxNamedFolders) }
