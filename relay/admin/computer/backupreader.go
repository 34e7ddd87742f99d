package computer

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"

	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// BackupReader reads backups without restoring them, on this computer.
//
// A request's File may be a backup folder, or be empty if the recovery file names the places. The
// reader keeps the last backup open, so calls with the same request download it once. Calls take
// turns. Errors are user-facing, and include [ErrRecoveryFileNeeded].
type BackupReader interface {
	// ListBackup verifies a backup's file and lists its folders. It reads no blob beside the file.
	ListBackup(ctx context.Context, r RestoreRequest, progress func(done, total uint64)) (BackupContents, error)

	// CheckBackup is like ListBackup, but reads the file anew, and verifies every blob. Damage to
	// those is part of the result, and no error. It reports any damage to this computer's relay.
	CheckBackup(ctx context.Context, r RestoreRequest, progress func(done, total uint64)) (BackupContents, error)

	// ListBackupFiles returns the files that s selects in its stream, sorted by path.
	ListBackupFiles(ctx context.Context, r RestoreRequest, s BackupSelection) ([]BackupFile, error)

	// GetFiles writes the files that s selects into dir, which it creates if necessary. Without a
	// stream in s, each folder gets a directory of its name. It replaces no file, and skips those
	// that dir already holds. A file that fails is part of the result, and no error. Like
	// CheckBackup, it reports the damage that it finds.
	GetFiles(ctx context.Context, r RestoreRequest, s BackupSelection, dir string, progress func(done, total uint64)) (Extraction, error)

	// CloseBackup frees the temporary data of the open backup, once a running call has ended. Call
	// it when the dialog closes. It does not block.
	CloseBackup()
}

// These errors mean that a request needs another secret.
var (
	ErrFolderLocked      = errors.New("the folder needs its passphrase") // also after a wrong one
	ErrWrongRecoveryFile = errors.New("this recovery file does not have the backup's key")
	ErrNoBucketKey       = errors.New("the credentials are missing")
)

// ReplacingAdvice is what to do if [BackupContents.Replacing] is set.
const ReplacingAdvice = "The relay's next backup there replaces the damaged copies of all data that the relay still has. " +
	"With a schedule, it starts within minutes. Then check that backup."

// ExtractionAdvice is what to do if [Extraction.Replacing] is set. Unlike a check, an extraction
// reads only a part of the backup.
const ExtractionAdvice = "The relay's next backup replaces the damaged content that was found, if the relay still has it. " +
	"Other files may be damaged too, so check that backup."

// OmittedNote names the streams that were corrupt when a backup was made, or have lost both copies of a pack.
func OmittedNote(names string) string { return "The backup has no intact copy of " + names + "." }

// DamagedPacksNote describes the missing and corrupt copies of a backup's packs.
func DamagedPacksNote(count int) string {
	return "The backup stores its older entries twice, and " + english.Plural(count, "of those files is", "of those files are") + " missing or damaged."
}

// BackupContents describes a backup.
type BackupContents struct {
	Source    string // path or URL of the backup
	Made      time.Time
	Encrypted bool

	Streams int
	Entries uint64
	Folders []BackupFolder // sorted by name; a folder that has moved appears once

	Omitted     []string // streams that were corrupt when the backup was made, and LostStreams
	LostStreams []string // have lost both copies of a pack
	DamagedFile bool     // the backup's file has damaged blobs, so its checksum confirms nothing
	LostBlobs   int      // missing or damaged, in all streams

	// DamagedPacks counts the copies of packs that are missing or corrupt.
	DamagedPacks int

	// LostIDs lists the first of those blobs and copies, after a check.
	LostIDs []protocol.BlobID

	// Replacing reports that the relay has learned of the damage; see [admin.Protector.ReportDamage].
	Replacing bool

	// NewerDamaged names the newer backups that were passed over, because they are known to be damaged.
	NewerDamaged []string

	// Moved has an untrusted sentence for each place whose note says that later backups go elsewhere.
	Moved []string

	// Guests has an untrusted sentence for each newer backup that was made without a takeover.
	Guests []string

	// MissingPlaces names the relay's current backup places that the recovery file lacks, after a check.
	MissingPlaces string
}

// Sound reports whether nothing was found to be damaged or missing.
func (c BackupContents) Sound() bool { return c.Complete() && c.DamagedPacks == 0 }

// Complete is like Sound, but accepts a pack that has only one sound copy.
func (c BackupContents) Complete() bool {
	damaged := func(f BackupFolder) bool { return f.LostBlobs > 0 || len(f.LostFiles) > 0 || f.Problem != "" }
	return len(c.Omitted)+len(c.NewerDamaged)+c.LostBlobs == 0 && !c.DamagedFile && !slices.ContainsFunc(c.Folders, damaged)
}

// BackupFolder is a synced folder in a backup. Names are untrusted text.
type BackupFolder struct {
	Stream  admin.StreamRef
	Name    string // the stream's, unless the recovery file opens the folder
	Created time.Time
	Stored  int64 // bytes in the backup, with earlier versions

	// Covered reports that the recovery file opens the folder, and Open that it or a passphrase does.
	Covered, Open bool

	// Unlisted marks a stream that is not open and need not be a current folder. It may have format 1
	// and no recovery entry, hold another app's data, or precede a move by an earlier release.
	Unlisted bool

	// These are known only for an open folder.
	Files   int
	Bytes   int64  // of the current files
	Creator string // the computer that the first version names as its author
	MovedTo string // the stream that continues it, if that is not open

	// Problem says why a folder whose key is known cannot be read.
	Problem string

	// A check counts the missing and damaged blobs, and lists the current files that need them.
	LostBlobs int
	LostFiles []string
}

// BackupSelection selects files in a backup.
type BackupSelection struct {
	Stream     admin.StreamRef // zero for all folders
	Paths      []string        // files and directories within a folder, with slashes; empty for all
	Passphrase string          // for the folders that the recovery file does not open
}

// BackupFile is a current file of a folder in a backup. Path is untrusted text.
type BackupFile struct {
	Path     string
	Size     int64
	Modified time.Time
}

// Extraction is the result of writing files from a backup.
type Extraction struct {
	Folders []ExtractedFolder
	Locked  []BackupFolder // were left out, because they need a passphrase
	Omitted []string       // see [BackupContents]; empty if a stream was selected

	// See [BackupContents]. LostIDs is empty unless a pack is damaged, or the damage has cost a selected file.
	DamagedFile bool
	LostIDs     []protocol.BlobID
	Replacing   bool
}

// FoundDamage reports whether the backup's file, a pack or a needed blob is damaged.
func (e Extraction) FoundDamage() bool { return e.DamagedFile || len(e.LostIDs) > 0 }

// Complete reports whether every selected file is in place.
func (e Extraction) Complete() bool {
	failed := func(f ExtractedFolder) bool { return len(f.Failed) > 0 }
	locked := slices.ContainsFunc(e.Locked, func(f BackupFolder) bool { return !f.Unlisted || len(e.Folders) == 0 })
	return !locked && len(e.Omitted) == 0 && !slices.ContainsFunc(e.Folders, failed)
}

// ExtractedFolder is the part of an [Extraction] for one folder.
type ExtractedFolder struct {
	Name    string
	MovedTo string // the stream that continues the folder, if that is not open
	Dir     string
	Written int   // files
	Bytes   int64 // the size of the extracted files
	Present int   // files that Dir already held, with the same content
	Failed  []FileFailure
	Damaged bool // the backup lacks the content of some of those
}

// FileFailure says why a path was not written. Both are untrusted text.
type FileFailure struct{ Path, Reason string }
