package admin

import (
	"context"
	"slices"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/wording"
	"hearth/relay/protocol"
)

// Protector is the operations that change the protection of a running or stopped relay's data.
type Protector interface {
	// DeclineRecovery removes folders from [Protection.Uncovered] for good. It changes nothing if
	// one of them does not exist.
	DeclineRecovery(ctx context.Context, folders []UncoveredFolder) error

	// RecordRecoveryCopy tells the relay of a copy of the recovery file. A copy elsewhere ends
	// [Protection.OnlyCopy] for its key, and a later copy on the relay does not bring that back.
	RecordRecoveryCopy(ctx context.Context, file RecoveryCopy) error

	// AcceptIdentity accepts the relay's current identity key, which ends the problem of a changed
	// identity. Backups with the earlier key then expire as usual.
	AcceptIdentity(ctx context.Context) error

	// RereadCopies makes the next backup check every earlier backup's file and every copy of a blob,
	// and replace the damaged copies. The relay forgets it when it stops.
	RereadCopies(ctx context.Context, r Reread) error

	// RequestBackup makes the scheduled backups due at once, and does not wait for them.
	RequestBackup(ctx context.Context) error

	// BackUpInterim backs up to the plan's folder or bucket; see [Backup.Interim].
	BackUpInterim(ctx context.Context, to InterimBackup) (Backup, error)

	// ReportDamage tells the relay what a check has found, and reports whether its next backup replaces
	// that. The backup is due at once, and the data is not protected there until it is complete.
	ReportDamage(ctx context.Context, d BackupDamage) (bool, error)
}

// InterimBackup selects the destination of an interim backup.
type InterimBackup struct {
	Offsite bool `json:"offsite,omitempty"`
}

// BackupDamage names a damaged backup.
type BackupDamage struct {
	Offsite bool              `json:"offsite,omitempty"`
	Place   string            `json:"place,omitempty"` // its folder on the relay's computer or its bucket, if known
	Backup  string            `json:"backup"`          // its file's name
	Blobs   []protocol.BlobID `json:"blobs,omitempty"` // whose copies are missing or damaged; the first 1,000 count
}

// Reread selects the backup that rereads its copies: the next to a folder, or the next to a bucket.
type Reread struct {
	Offsite bool `json:"offsite,omitempty"`
}

// ProtectionQuery selects how current a [Protection] is.
type ProtectionQuery struct {
	// Recheck lists the backups again, which wakes their disk and can take some seconds. A
	// stopped relay always does.
	Recheck bool `json:"recheck,string,omitempty"`
}

// Protection says whether a recent, scheduled and complete backup is on another disk than the data.
type Protection struct {
	Protected bool   `json:"protected"`
	State     string `json:"state"`            // one of the Protection constants; later versions add states
	Summary   string `json:"summary"`          // one sentence
	Advice    string `json:"advice,omitempty"` // the next step, in sentences

	// Cause is the code of the failure that Advice describes, if it has one.
	Cause cause.Code `json:"cause,omitempty"`

	// ProtectedBy lists the folder and the bucket that protect the data.
	ProtectedBy []string `json:"protected_by,omitempty"`

	// Accepted means that the owner has dismissed the problem of [ProtectionSameDisk].
	Accepted bool `json:"accepted,omitempty"`

	// Loss means that the state is incomplete because the backup has lost data, which no warning reports.
	Loss bool `json:"loss,omitempty"`

	// Gap is a sentence about the destination that Summary does not describe: a loss, a missing
	// key, or backups that are gone or not available. GapAdvice is the next step.
	Gap       string `json:"gap,omitempty"`
	GapAdvice string `json:"gap_advice,omitempty"`

	// Uncovered lists the folders whose backups are useless without their passphrases, except
	// those that the owner has declined.
	Uncovered []UncoveredFolder `json:"uncovered,omitempty"`

	// HasRecoveryKey reports whether backups are encrypted to a recovery file.
	HasRecoveryKey bool `json:"has_recovery_key"`

	// OnlyCopy is set, in any state, while the only known recovery file is on the relay's computer.
	OnlyCopy *RecoveryCopy `json:"only_recovery_file,omitempty"`

	// AbsentDisk is set while the backup folder would protect the data if its disk were connected.
	AbsentDisk *AbsentDisk `json:"absent_disk,omitempty"`
}

// AbsentDisk is a disk or share that is not connected, and has a complete and recent backup.
type AbsentDisk struct {
	Folder     string    `json:"folder"`
	NextBackup time.Time `json:"next_backup"`
	Due        bool      `json:"due"` // NextBackup has passed on the relay's clock
}

// States of a [Protection].
const (
	ProtectionOK          = "ok"
	ProtectionSameDisk    = "same_disk"    // the backups are current, but would not survive the data's disk
	ProtectionKeyPending  = "key_pending"  // the recovery file does not open the last backup, or a covered folder in it
	ProtectionKeyOnRelay  = "key_on_relay" // the backups would survive the relay's disk, but the recovery file would not
	ProtectionEmpty       = "empty"        // the relay has no data
	ProtectionPending     = "pending"      // the relay has just started or woken, and is catching up
	ProtectionFirstBackup = "first"        // the first backup is due or running
	ProtectionFailed      = "failed"       // no backup exists, because the last attempt failed
	ProtectionUnavailable = "unavailable"  // the backups cannot be listed
	ProtectionOverdue     = "overdue"
	ProtectionIncomplete  = "incomplete"
	ProtectionTakeover    = "takeover" // the schedule waits for a takeover
	ProtectionInsideData  = "inside_data"
	ProtectionInMemory    = "in_memory"
	ProtectionUnscheduled = "unscheduled"
	ProtectionNoBackup    = "no_backup"
)

// NeedsAttention reports whether data is unprotected, and the relay is not about to change that.
func (p Protection) NeedsAttention() bool {
	return !p.Protected && !p.Accepted && !slices.Contains([]string{"", ProtectionEmpty, ProtectionPending}, p.State)
}

// OnlyAbsent reports whether the state follows from [Protection.AbsentDisk] alone.
func (p Protection) OnlyAbsent() bool { return p.State == ProtectionUnavailable && p.AbsentDisk != nil }

// UncoveredFolder is a synced folder that the recovery file does not open.
type UncoveredFolder struct {
	StreamRef
	Folder string `json:"folder,omitempty"` // the name that the window shows
}

// ListFolders quotes the names of the first folders, and counts the rest.
func ListFolders(folders []UncoveredFolder) string {
	const maxNames = 5
	return wording.ListFunc(folders, maxNames, func(f UncoveredFolder) string { return "“" + f.Folder + "”" })
}

// UncoveredSummary names the first uncovered folders in a sentence, or returns "" if there are none.
func (p Protection) UncoveredSummary() string {
	list := ListFolders(p.Uncovered)
	switch {
	case list == "":
		return ""
	case p.HasRecoveryKey:
		return "The recovery file does not cover " + list + "."
	}
	return "No recovery file covers " + list + "."
}

var getProtection = declare(Route{Pattern: "GET /protection", Params: "recheck"}, Owner.Protection)

// Protection implements [Owner].
func (c Client) Protection(ctx context.Context, q ProtectionQuery) (Protection, error) {
	return getProtection.call(ctx, c, q)
}

// maxListRequest fits the names of some thousand folders or blobs, in bytes.
const maxListRequest = 1 << 20

var declineRecovery = declareCommand(Route{Pattern: "POST /protection/decline", MaxBody: maxListRequest}, Owner.DeclineRecovery)

// DeclineRecovery implements [Owner].
func (c Client) DeclineRecovery(ctx context.Context, folders []UncoveredFolder) error {
	return declineRecovery.do(ctx, c, folders)
}

var rereadCopies = declareCommand(Route{Pattern: "POST /protection/reread", MaxBody: maxSmallRequest}, Owner.RereadCopies)

// RereadCopies implements [Owner].
func (c Client) RereadCopies(ctx context.Context, r Reread) error { return rereadCopies.do(ctx, c, r) }

var reportDamage = declare(Route{Pattern: "POST /protection/damage", MaxBody: maxListRequest}, Owner.ReportDamage)

// ReportDamage implements [Owner].
func (c Client) ReportDamage(ctx context.Context, d BackupDamage) (bool, error) {
	return reportDamage.call(ctx, c, d)
}

var backUpInterim = declare(Route{Pattern: "POST /protection/interim", MaxBody: maxSmallRequest, Slow: true}, Owner.BackUpInterim)

// BackUpInterim implements [Owner].
func (c Client) BackUpInterim(ctx context.Context, to InterimBackup) (Backup, error) {
	return backUpInterim.call(ctx, c, to)
}

var requestBackup = declareCommand(Route{Pattern: "POST /protection/request", MaxBody: maxSmallRequest},
	func(o Owner, ctx context.Context, _ none) error { return o.RequestBackup(ctx) })

// RequestBackup implements [Owner].
func (c Client) RequestBackup(ctx context.Context) error { return requestBackup.do(ctx, c, none{}) }

var acceptIdentity = declareCommand(Route{Pattern: "POST /protection/identity", MaxBody: maxSmallRequest},
	func(o Owner, ctx context.Context, _ none) error { return o.AcceptIdentity(ctx) })

// AcceptIdentity implements [Owner].
func (c Client) AcceptIdentity(ctx context.Context) error { return acceptIdentity.do(ctx, c, none{}) }
