package backups

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"hearth/internal/admin"
	"hearth/internal/recovery"
	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// maxNamedFolders keeps a dialog within a small window.
const maxNamedFolders = 6

// keyID abbreviates a public key, so that users can match it with a recovery file.
func keyID(recipient string) string { return recovery.KeyID(recipient) }

// keyNote says if a backup needs another recovery file than new backups do.
func keyNote(b console.Backup, recipient string) string {
	if b.Recipient == "" || keyID(b.Recipient) == keyID(recipient) {
		return ""
	}
	return "needs the earlier recovery file, key " + keyID(b.Recipient)
}

// keyState is what the relay and this computer know of the recovery file.
type keyState struct {
	recipient     string // "" if backups are not encrypted
	places        recovery.Places
	local, remote []console.Backup // in the folder and in the bucket
	coverage      admin.Coverage
}

func loadKeyState(ctx context.Context, env *shell.Env) (s keyState, err error) {
	if folders, ok := env.Folders.(admin.Folders); ok {
		if s.coverage, err = folders.Coverage(ctx); err != nil {
			return s, err
		}
	}
	if env.Console == nil {
		s.recipient = s.coverage.Recipient
		return s, nil
	}

	values, err := env.Console.Settings(ctx)
	if err != nil {
		return s, err
	}
	s.recipient, _ = recovery.CleanPublicKey(values.BackupRecipient.Value) // the relay has checked it

	local, err := env.Console.Backups(ctx)
	if err != nil {
		return s, err
	}
	s.local = slices.Concat(local.Kept, local.Others)

	offsite, err := LoadOffsite(ctx, env.Console)
	if err != nil {
		return s, err
	}
	if offsite == nil {
		offsite = new(admin.Offsite)
	}
	s.remote = slices.Concat(offsite.Backups.Kept, offsite.Backups.Others)
	s.places = recovery.PlacesOf(values, offsite.Bucket)
	return s, nil
}

// changeNote says what it means to replace the recipient by publicKey, which is "" for a new key.
func (s keyState) changeNote(publicKey string) string {
	note := "The new key applies to both the backup folder and the bucket. Each other computer needs the new file once, to cover its folders."

	var parts []string
	count := func(place string, list []console.Backup) {
		if earlier := recovery.NeedOtherKey(list, publicKey, true); len(earlier) > 0 {
			parts = append(parts, format.Plural(len(earlier), "backup", "backups")+" in the "+place)
		}
	}
	count("folder", s.local)
	count("bucket", s.remote)

	note += " Keep the earlier file, key " + keyID(s.recipient) + ", for the backups made until now"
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
func folderNames(c admin.Coverage, match func(admin.FolderCoverage) bool) (names []string) {
	for _, f := range c.Folders {
		switch {
		case !match(f):
		case f.Dir == "":
			names = append(names, f.Stream)
		default:
			names = append(names, filepath.Base(f.Dir))
		}
	}
	return names
}

func listNames(names []string) string {
	var quoted []string
	for _, name := range names[:min(len(names), maxNamedFolders)] {
		quoted = append(quoted, "“"+format.ShortenMiddle(name, format.MaxTitleLen)+"”")
	}

	list := strings.Join(quoted, ", ")
	if more := len(names) - maxNamedFolders; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return list
}
