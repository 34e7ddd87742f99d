package problem

import (
	"slices"

	"hearth/relay/admin"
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
	Computer                           // the report of a folder or phone to the relay; see [ComputerReport]
	StatusOnly                         // only "hearth status" can observe it

	everywhere = Devices | Channels | Desktop
)

// Kind declares a kind of problem.
type Kind struct {
	Code     admin.ProblemCode
	Severity admin.Severity
	Surfaces Surfaces
	Title    string // of a message or notification
	Summary  string // a sentence that names nothing
	Advice   string // empty if it depends on the cause
}

// On reports whether the kind appears on any of the surfaces.
func (k Kind) On(s Surfaces) bool { return k.Surfaces&s != 0 }

const raiseQuota = `Raise or remove the quota under "quotas" in settings.json, and restart Hearth.`

// Catalog lists every kind of problem in display order. It must not be modified.
var Catalog []Kind

// declare adds a kind to the catalog, and returns its code.
func declare(code admin.ProblemCode, severity admin.Severity, surfaces Surfaces, title, summary, advice string) admin.ProblemCode {
	Catalog = append(Catalog, Kind{Code: code, Severity: severity, Surfaces: surfaces, Title: title, Summary: summary, Advice: advice})
	return code
}

// The codes of the problems in display order, most severe first. A code never changes.
//
// Each kind follows four rules:
//
//  1. Silence is not health. What should be running and is not, is a problem. A problem ends on
//     evidence or by the owner's choice, so a restart forgets no failure.
//  2. An expected absence is no alarm. A disk in its drawer, a sleeping laptop and a reboot are at
//     most a notice, or end before [ChannelsLater] sends them.
//  3. A new incident is new. The limit of one message a day applies to one rule, stream or mass
//     change. No file name reaches a channel.
//  4. The advice cures. If it names a command, a test runs that command and sees the problem end.
var (
	Corrupt         = declare("corrupt", admin.SeverityCritical, everywhere, "corrupt data", "Some stored data is corrupt.", "The relay refuses requests for it until it is repaired.")
	DiskFull        = declare("disk_full", admin.SeverityCritical, everywhere, "disk full", "The relay's storage is full.", "Uploads are refused. Below about 70 MB, apps and events are refused too, and rules stop. Free some space; stored data is safe.")
	DatabaseFailing = declare("database_failing", admin.SeverityCritical, everywhere, "database failing", "The relay's storage is failing.", "Check the disk, its quota and the log. If there is space, repair the database.")
	DatabaseLost    = declare("database_lost", admin.SeverityCritical, everywhere, "database lost", "The relay has lost its database and started empty.", "")
	IdentityChanged = declare("identity_changed", admin.SeverityCritical, everywhere, "identity changed", "The relay's identity key has changed.", "A repair takes the earlier key from an encrypted backup. If you meant to replace the key, or have no such backup, accept the new key and pair your devices again.")
	Exposed         = declare("exposed", admin.SeverityCritical, everywhere, "open to the internet", "The relay can be used from the internet without a key.", "")

	QuotaFull    = declare("quota_full", admin.SeverityWarning, everywhere, "quota used up", "A storage quota is used up.", "The relay refuses the writes that do not fit; stored data is safe. "+raiseQuota)
	QuotaLow     = declare("quota_low", admin.SeverityWarning, Devices|Channels, "quota nearly used up", "A storage quota is nearly used up.", raiseQuota)
	DiskLow      = declare("disk_low", admin.SeverityWarning, Devices|Channels, "low disk space", "The relay's disk is full or nearly full.", "Free up space on the relay. Uploads stop when about 270 MB are left.")
	BlobsLost    = declare("blobs_lost", admin.SeverityWarning, Devices|Channels, "stored files missing", "Some stored files are missing or corrupt.", "")
	BlobsOffline = declare("blobs_offline", admin.SeverityWarning, Devices|ChannelsLater, "stored files unavailable", "The relay cannot find its stored files.", "")
	BlobsAtRisk  = declare("blobs_at_risk", admin.SeverityWarning, Devices|Channels, "stored files at risk", "The relay's bucket archives or deletes stored files.", "")
	Takeover     = declare("takeover", admin.SeverityWarning, everywhere, "takeover needed", "Another copy of the relay owns its backups or stored files.", "This happens after the data folder is restored, copied or moved. If the other copy is out of use, choose Take over on the Backups screen, or run hearth takeover.")
	DuplicateID  = declare("duplicate_id", admin.SeverityWarning, Devices|Channels, "second copy running", "Another computer runs a copy of the relay.", "")
	Forwarded    = declare("forwarded", admin.SeverityWarning, Devices|Channels, "connections forwarded", "Other computers may be able to use the relay without a key.", "")

	MassChange    = declare("mass_change", admin.SeverityWarning, Computer|Channels, "many files changed", "Many files in a folder were deleted or overwritten.", "The earlier versions are in History.")
	FolderStopped = declare("folder_stopped", admin.SeverityWarning, Computer|ChannelsLater, "folder not syncing", "A folder is not syncing.", "")
	FilesDropped  = declare("files_dropped", admin.SeverityWarning, Computer|Channels, "files dropped by a restore", "A restore has dropped files of a folder.", "")
	FilesFailed   = declare("files_failed", admin.SeverityWarning, Computer|ChannelsLater, "files not synced", "Some files cannot be synced.", "The other files are not affected.")
	FolderNoSpace = declare("folder_no_space", admin.SeverityWarning, Computer|Channels, "folder does not fit", "A folder does not fit on its disk.", "")
	FilesOnlyHere = declare("files_only_here", admin.SeverityWarning, Computer, "files not protected", "A folder has files that the relay lacks.", "Hearth does not protect them.")
	Conflicts     = declare("conflicts", admin.SeverityWarning, Computer, "conflicts", "A folder has conflicts.", "Each version is in the folder. A version that you do not keep stays in History.")
	PhoneRefused  = declare("phone_refused", admin.SeverityWarning, Computer|Channels|Desktop, "phone upload refused", "A phone cannot upload or sync its files.", "")
	PhoneUnserved = declare("phone_unserved", admin.SeverityWarning, Computer|ChannelsLater, "phone not served", "A phone cannot reach its folders.", "")
	DeviceSilent  = declare("device_silent", admin.SeverityWarning, Devices|Channels, "has stopped syncing", "A computer has stopped syncing.", "")

	BackupFailed    = declare("backup_failed", admin.SeverityWarning, everywhere, "backup failed", "The last backup failed.", "")
	OffsiteFailed   = declare("offsite_failed", admin.SeverityWarning, everywhere, "off-site backup failed", "The last off-site backup failed.", "")
	BackupOverdue   = declare("backup_overdue", admin.SeverityWarning, Devices|Channels, "backup overdue", "A backup is overdue.", "")
	BackupDiskDue   = declare("backup_disk_due", admin.SeverityWarning, Devices, "backup disk needed", "A backup is due, but its disk is not connected.", "Connect it. A running relay then starts the backup.")
	OtherBackups    = declare("other_backups", admin.SeverityWarning, Devices|Channels, "backups hold missing data", "Some backups hold data that the relay lacks.", "")
	NoBackup        = declare("no_backup", admin.SeverityWarning, Devices, "no backup", "The relay's data has no backup.", "Schedule backups to another disk or to a bucket.")
	Unscheduled     = declare("backup_unscheduled", admin.SeverityWarning, Devices, "backups not set up", "No recent, scheduled backup protects the relay's data.", "")
	Unprotected     = declare("unprotected", admin.SeverityWarning, Devices|ChannelsLater, "backup unusable", "A backup is missing, incomplete or not available.", "")
	SameDisk        = declare("backup_same_disk", admin.SeverityWarning, Devices, "backups on the same disk", "The relay's backups are on the same disk as its data.", "If that disk fails, you lose both. Schedule backups to another disk or to a bucket. If the disk is mirrored, you can dismiss this.")
	RecoveryOnRelay = declare("recovery_on_relay", admin.SeverityWarning, Devices, "recovery file needs a copy", "The relay's recovery file needs a copy.", "")
	Uncovered       = declare("uncovered", admin.SeverityWarning, 0, "folders not covered", "No recovery file covers some folders.", "A backup brings such a folder back only with its passphrase.")
	BlobsLeft       = declare("blobs_left", admin.SeverityWarning, Devices, "unused files", "A restore left unused files on the relay.", "")

	AlertsUndelivered = declare("alerts_undelivered", admin.SeverityWarning, Devices|Channels, "alerts not delivered", "Some alerts were not delivered.", "")
	AlertsWaiting     = declare("alerts_waiting", admin.SeverityWarning, Devices, "alerts waiting", "Some alerts cannot be delivered yet.", "")
	ChannelBroken     = declare("channel_broken", admin.SeverityWarning, Devices, "channel incomplete", "A channel cannot send alerts.", "")
	EndWaiting        = declare("end_waiting", admin.SeverityWarning, Devices|Channels, "device may still be on", "An automation may have left a device on.", "Check the device. Hearth keeps trying while the rule is enabled.")
	DeadLetters       = declare("dead_letters", admin.SeverityWarning, Devices|Channels, "automation failed", "Some automations failed.", "Failed actions are kept as dead letters until you retry or skip them.")
	JobFailed         = declare("job_failed", admin.SeverityWarning, Devices, "job failed", "A watched job has failed or is late.", "Check the job. This problem ends when the job reports a success.")
	HookBroken        = declare("hook_broken", admin.SeverityWarning, Devices|Channels, "hook cannot publish", "A hook cannot publish its events.", "Delete the hook. If you still need it, add it with another stream, and give its sender the new URL.")
	OnHold            = declare("on_hold", admin.SeverityWarning, everywhere, "automations on hold", "Runs are held since a restore, so schedules and timers call no device.", "If this is the relay in use, end the hold. If the restore is only a test, do not.")
	CopyOnHold        = declare("copy_on_hold", admin.SeverityWarning, Devices|Channels, "copy on hold", "Runs are held while the original of this data folder runs, so schedules and timers call no device.", "Stop the relay that you do not use.")
	HeldRuns          = declare("held_runs", admin.SeverityWarning, Devices|Channels, "runs on hold", "Some automations are on hold since a restore.", "Resume or skip the held runs.")
	Clock             = declare("clock", admin.SeverityWarning, Devices|Channels, "wrong clock", "The relay's clock is or was wrong.", "")
	TimeZone          = declare("time_zone", admin.SeverityWarning, Channels, "unknown time zone", "The relay does not know its time zone, and uses UTC.", "Set the variable TZ to a name such as Europe/Berlin, and restart Hearth.")

	RelayStopped    = declare("relay_stopped", admin.SeverityWarning, StatusOnly, "relay not running", "The relay is not running.", "Start Hearth, or run hearth serve.")
	LinkDown        = declare("link_down", admin.SeverityWarning, StatusOnly, "not connected", "This computer is not connected to its relay.", "")
	VersionMismatch = declare("version_mismatch", admin.SeverityWarning, StatusOnly, "other version", "This program cannot check or manage the relay.", "")
	other           = declare("other", admin.SeverityWarning, Devices, "needs attention", "The relay has a warning.", "")

	CopiedFolder   = declare(admin.CodeCopiedFolder, admin.SeverityNotice, 0, "copied data folder", "This data folder is a copy.", "It has the same access keys and automations. To use only this copy, stop the original, rename its data folder, and restart this copy. Keep that folder, because the copy lacks its later changes.")
	BackupDiskAway = declare("backup_disk_away", admin.SeverityNotice, 0, "backup disk not connected", "The backup disk is not connected.", "Connect it for the next backup.")
	NoLANAddress   = declare("no_lan_address", admin.SeverityNotice, 0, "no LAN address", "The relay is shared, but has no LAN address.", "Connect it to your network, and check the address on which it listens.")
	NotAnnounced   = declare("not_announced", admin.SeverityNotice, 0, "not announced", "The relay is not announced, so devices cannot find it.", "")
	EveryAccount   = declare("every_account", admin.SeverityNotice, 0, "open to every account", "Every account of the relay's computer can read and write without a key.", `The system does not tell Hearth who connects. If other people use that computer, set "require_keys": true in settings.json; your own apps there then need a key too. Otherwise "local_users": ["*"] hides this notice. Restart Hearth after you edit the file.`)
	Open           = declare("open", admin.SeverityNotice, 0, "open to this network", "Anyone on this network can read and write.", "No key is required. Use this only if you trust every device.")
)

// KindOf returns the kind with a code. A code of a later version gets a general kind.
func KindOf(code admin.ProblemCode) Kind { return Catalog[rank(code)] }

func rank(code admin.ProblemCode) int {
	if i := slices.IndexFunc(Catalog, func(k Kind) bool { return k.Code == code }); i >= 0 {
		return i
	}
	return rank(other)
}
