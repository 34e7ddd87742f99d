package problem

import (
	"slices"

	"hearth/relay/admin"
)

// Codes of the problems that have no constant in package admin. A code never changes.
const (
	Corrupt         = "corrupt"
	DatabaseFailing = "database_failing"
	DiskFull        = "disk_full"
	DiskLow         = "disk_low"
	QuotaFull       = "quota_full"
	QuotaLow        = "quota_low"
	IdentityChanged = "identity_changed"
	Exposed         = "exposed"
	BackupFailed    = "backup_failed"
	BackupDiskDue   = "backup_disk_due"
	BackupDiskAway  = "backup_disk_away"
	NoBackup        = "no_backup"
	Unscheduled     = "backup_unscheduled"
	Unprotected     = "unprotected"
	RecoveryOnRelay = "recovery_on_relay"
	Uncovered       = "uncovered"
	DeadLetters     = "dead_letters"
	JobFailed       = "job_failed"
	HookBroken      = "hook_broken"
	HeldRuns        = "held_runs"
	ChannelBroken   = "channel_broken"
	TimeZone        = "time_zone"
	EveryAccount    = "every_account"
	NoLANAddress    = "no_lan_address"
	NotAnnounced    = "not_announced"
	Open            = "open"
	MassChange      = "mass_change"
	FolderStopped   = "folder_stopped"
	FolderNoSpace   = "folder_no_space"
	FilesFailed     = "files_failed"
	FilesOnlyHere   = "files_only_here"
	FilesDropped    = "files_dropped"
	Conflicts       = "conflicts"
	PhoneRefused    = "phone_refused"
	PhoneUnserved   = "phone_unserved"
	RelayStopped    = "relay_stopped"
	LinkDown        = "link_down"
	VersionMismatch = "version_mismatch"
	CopiedFolder    = "copied_folder"
	other           = "other"
)

// Severity says how soon the owner must act.
type Severity string

// Severities, highest first.
const (
	Critical Severity = "critical"
	Warning  Severity = "warning"
	Notice   Severity = "notice" // the owner may have chosen it
)

// Surfaces selects where a problem appears, besides the window, the tray, "hearth status", the
// log and the metrics.
type Surfaces uint8

// The surfaces.
const (
	Devices       Surfaces = 1 << iota // the summary, on devices that are no administrators
	Channels                           // at once
	ChannelsLater                      // only if it lasts, because it often ends by itself
	Desktop                            // a desktop notification
	StatusOnly                         // only "hearth status" can observe it

	everywhere = Devices | Channels | Desktop
)

// Kind declares a kind of problem.
type Kind struct {
	Code     string
	Severity Severity
	Surfaces Surfaces
	Title    string // of a message or notification
	Summary  string // a sentence that names nothing; stored reports without codes are recognized by it
	Advice   string // empty if it depends on the cause
}

const raiseQuota = `Raise or remove the quota under "quotas" in settings.json, and restart Hearth.`

// Catalog lists every kind of problem in display order, most severe first. It must not be modified.
//
// Each kind follows four rules:
//
//  1. Silence is not health. What should be running and is not, is a problem. A problem ends on
//     evidence or by the owner's choice, so a restart forgets no failure.
//  2. An expected absence is no alarm. A disk in its drawer, a sleeping laptop and a reboot are at
//     most a [Notice], or end before [ChannelsLater] sends them.
//  3. A new incident is new. The limit of one message a day applies to one rule, stream or mass
//     change. No file name reaches a channel.
//  4. The advice cures. If it names a command, a test runs that command and sees the problem end.
var Catalog = []Kind{
	{Corrupt, Critical, everywhere, "corrupt data", "Some stored data is corrupt.", "The relay refuses requests for it until it is repaired."},
	{DiskFull, Critical, everywhere, "disk full", "The relay's storage is full.", "Uploads are refused. Below about 70 MB, apps and events are refused too, and rules stop. Free some space; stored data is safe."},
	{DatabaseFailing, Critical, everywhere, "database failing", "The relay's storage is failing.", "Check the disk, its quota and the log. If there is space, repair the database."},
	{admin.WarningDatabaseLost, Critical, everywhere, "database lost", "The relay has lost its database and started empty.", ""},
	{IdentityChanged, Critical, everywhere, "identity changed", "The relay's identity key has changed.", "A repair takes the earlier key from an encrypted backup. If you meant to replace the key, or have no such backup, accept the new key and pair your devices again."},
	{Exposed, Critical, everywhere, "open to the internet", "The relay can be used from the internet without a key.", ""},

	{QuotaFull, Warning, everywhere, "quota used up", "A storage quota is used up.", "The relay refuses the writes that do not fit; stored data is safe. " + raiseQuota},
	{QuotaLow, Warning, Devices | Channels, "quota nearly used up", "A storage quota is nearly used up.", raiseQuota},
	{DiskLow, Warning, Devices | Channels, "low disk space", "The relay's disk is full or nearly full.", "Free up space on the relay. Uploads stop when about 270 MB are left."},
	{admin.WarningBlobsLost, Warning, Devices | Channels, "stored files missing", "Some stored files are missing or corrupt.", ""},
	{admin.WarningBlobsOffline, Warning, Devices | ChannelsLater, "stored files unavailable", "The relay cannot find its stored files.", ""},
	{admin.WarningBlobsAtRisk, Warning, Devices | Channels, "stored files at risk", "The relay's bucket archives or deletes stored files.", ""},
	{admin.WarningTakeover, Warning, everywhere, "takeover needed", "Another copy of the relay owns its backups or stored files.", ""},
	{admin.WarningDuplicateID, Warning, Devices | Channels, "second copy running", "Another computer runs a copy of the relay.", ""},
	{admin.WarningForwarded, Warning, Devices | Channels, "connections forwarded", "Other computers may be able to use the relay without a key.", ""},

	{MassChange, Warning, Channels, "many files changed", "Many files in a folder were deleted or overwritten.", "The earlier versions are in History."},
	{FolderStopped, Warning, ChannelsLater, "folder not syncing", "A folder is not syncing.", ""},
	{FilesDropped, Warning, Channels, "files dropped by a restore", "A restore has dropped files of a folder.", ""},
	{FilesFailed, Warning, ChannelsLater, "files not synced", "Some files cannot be synced.", "The other files are not affected."},
	{FolderNoSpace, Warning, Channels, "folder does not fit", "A folder does not fit on its disk.", ""},
	{FilesOnlyHere, Warning, 0, "files not protected", "A folder has files that the relay lacks.", "Hearth does not protect them."},
	{Conflicts, Warning, 0, "conflicts", "A folder has conflicts.", "Each version is in the folder. A version that you do not keep stays in History."},
	{PhoneRefused, Warning, Channels | Desktop, "phone upload refused", "A phone cannot upload or sync its files.", ""},
	{PhoneUnserved, Warning, ChannelsLater, "phone not served", "A phone cannot reach its folders.", ""},
	{admin.WarningDeviceSilent, Warning, Devices | Channels, "has stopped syncing", "A computer has stopped syncing.", ""},

	{BackupFailed, Warning, everywhere, "backup failed", "The last backup failed.", ""},
	{admin.WarningOffsiteFailed, Warning, everywhere, "off-site backup failed", "The last off-site backup failed.", ""},
	{admin.WarningBackupOverdue, Warning, Devices | Channels, "backup overdue", "A backup is overdue.", ""},
	{BackupDiskDue, Warning, Devices, "backup disk needed", "A backup is due, but its disk is not connected.", "Connect it. A running relay then starts the backup."},
	{admin.WarningOtherBackups, Warning, Devices | Channels, "backups hold missing data", "Some backups hold data that the relay lacks.", ""},
	{NoBackup, Warning, Devices, "no backup", "The relay's data has no backup.", "Schedule backups to another disk or to a bucket."},
	{Unscheduled, Warning, Devices, "backups not set up", "No recent, scheduled backup protects the relay's data.", ""},
	{Unprotected, Warning, Devices | ChannelsLater, "backup unusable", "A backup is missing, incomplete or not available.", ""},
	{RecoveryOnRelay, Warning, Devices, "recovery file needs a copy", "The relay's recovery file needs a copy.", ""},
	{Uncovered, Warning, 0, "folders not covered", "No recovery file covers some folders.", "A backup brings such a folder back only with its passphrase."},
	{admin.WarningBlobsLeft, Warning, Devices, "unused files", "A restore left unused files on the relay.", ""},

	{admin.WarningAlertsUndelivered, Warning, Devices | Channels, "alerts not delivered", "Some alerts were not delivered.", ""},
	{admin.WarningAlertsWaiting, Warning, Devices, "alerts waiting", "Some alerts cannot be delivered yet.", ""},
	{ChannelBroken, Warning, Devices, "channel incomplete", "A channel cannot send alerts.", ""},
	{admin.WarningEndWaiting, Warning, Devices | Channels, "device may still be on", "An automation may have left a device on.", "Check the device. Hearth keeps trying while the rule is enabled."},
	{DeadLetters, Warning, Devices | Channels, "automation failed", "Some automations failed.", "Failed actions are kept as dead letters until you retry or skip them."},
	{JobFailed, Warning, Devices, "job failed", "A watched job has failed or is late.", "Check the job. This problem ends when the job reports a success."},
	{HookBroken, Warning, Devices | Channels, "hook cannot publish", "A hook cannot publish its events.", "Delete the hook. If you still need it, add it with another stream, and give its sender the new URL."},
	{HeldRuns, Warning, Devices, "runs on hold", "Some automations are on hold since a restore.", "Resume or skip the held runs."},
	{admin.WarningClock, Warning, Devices | Channels, "wrong clock", "The relay's clock is or was wrong.", ""},
	{TimeZone, Warning, Channels, "unknown time zone", "The relay does not know its time zone, and uses UTC.", "Set the variable TZ to a name such as Europe/Berlin, and restart Hearth."},

	{RelayStopped, Warning, StatusOnly, "relay not running", "The relay is not running.", "Start Hearth, or run hearth serve."},
	{LinkDown, Warning, StatusOnly, "not connected", "This computer is not connected to its relay.", ""},
	{VersionMismatch, Warning, StatusOnly, "other version", "This program cannot check or manage the relay.", ""},
	{other, Warning, Devices, "needs attention", "The relay has a warning.", ""},

	{CopiedFolder, Notice, 0, "copied data folder", "This data folder is a copy.", "It has the same access keys, and a running relay repeats the original's automations. To use only this copy, stop the original, rename its data folder, and restart this copy."},
	{BackupDiskAway, Notice, 0, "backup disk not connected", "The backup disk is not connected.", "Connect it for the next backup."},
	{NoLANAddress, Notice, 0, "no LAN address", "The relay is shared, but has no LAN address.", "Connect it to your network, and check the address on which it listens."},
	{NotAnnounced, Notice, 0, "not announced", "The relay is not announced, so devices cannot find it.", ""},
	{EveryAccount, Notice, 0, "open to every account", "Every account of the relay's computer can read and write without a key.", `The system does not tell Hearth who connects. If other people use that computer, set "require_keys": true in settings.json. Otherwise "local_users": ["*"] hides this notice.`},
	{Open, Notice, 0, "open to this network", "Anyone on this network can read and write.", "No key is required. Use this only if you trust every device."},
}

// KindOf returns the kind with a code. A code of a later version gets a general kind.
func KindOf(code string) Kind { return Catalog[rank(code)] }

func rank(code string) int {
	if i := slices.IndexFunc(Catalog, func(k Kind) bool { return k.Code == code }); i >= 0 {
		return i
	}
	return rank(other)
}
