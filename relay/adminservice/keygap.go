package adminservice

import (
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
)

// judgeKeys says whether the current recovery file opens the newest backup of a destination, and
// the covered folders in it. p is the destination's verdict without that.
func judgeKeys(p verdict, s backup.State, covered []coveredFolder) verdict {
	if !p.Protected {
		return p
	}

	gap := describeKeyGap(s, covered)
	if gap == "" {
		return p
	}

	pending := admin.Protection{State: admin.ProtectionKeyPending, Summary: "Not fully protected: " + gap + ".", Advice: "Back up now."}
	return verdict{Protection: pending, reason: gap}
}

func describeKeyGap(s backup.State, covered []coveredFolder) string {
	last := s.Kept[0]
	subject := "the last backup in " + s.Folder
	recipient, _ := recovery.CleanPublicKey(s.Recipient) // it is valid or empty

	var locked []admin.UncoveredFolder
	for _, f := range covered {
		backedUp := f.blobless || s.HasFolder(f.Stream) // a backup records only those with blobs
		if backedUp && !s.HasEntry(f.keys, f.seq) {
			locked = append(locked, f.name)
		}
	}

	switch {
	case last.Recipient != "" && last.Recipient != recipient:
		return subject + " needs the earlier recovery file, key " + recovery.KeyID(last.Recipient)
	case last.Encrypted && recipient == "":
		return subject + " needs the earlier recovery file"
	case len(locked) > 0 && last.Recipient != "" && !s.HasHeads():
		return subject + " no longer records which folders the recovery file opens"
	case len(locked) > 0:
		return "the recovery file does not open " + admin.ListFolders(locked) + " in " + subject + " yet"
	case !last.Encrypted && recipient != "":
		return subject + " is not encrypted to the recovery file yet"
	}
	return ""
}
