package admin

// Warning is a lasting condition of a running relay that the owner should act on.
type Warning struct {
	Code   string `json:"code"`   // one of the Warning constants; later versions add codes
	Title  string `json:"title"`  // one sentence
	Advice string `json:"advice"` // the cause and what to do, in sentences
}

// Warning codes.
const (
	WarningAlertsWaiting     = "alerts_waiting"     // a channel has not accepted alerts yet
	WarningAlertsUndelivered = "alerts_undelivered" // the relay gave up on alerts
	WarningBackupOverdue     = "backup_overdue"     // the newest backup of a destination is too old
	WarningBlobsAtRisk       = "blobs_at_risk"      // the bucket with the blobs archives or expires them
	WarningBlobsLeft         = "blobs_left"         // a restore removed a stream and kept its blobs
	WarningBlobsLost         = "blobs_lost"         // blobs are missing or corrupt
	WarningBlobsOffline      = "blobs_offline"      // the blob store is missing as a whole
	WarningClock             = "clock"              // streams hold events dated in the future
	WarningDatabaseLost      = "database_lost"      // an empty database has replaced a missing one
	WarningDeviceSilent      = "device_silent"      // a device has stopped syncing folders
	WarningEndWaiting        = "end_waiting"        // the action for the end of a state keeps failing
	WarningForwarded         = "forwarded"          // a forwarder makes network clients look local
	WarningOffsiteFailed     = "offsite_failed"     // the last off-site backup failed or is incomplete
	WarningOtherBackups      = "other_backups"      // some backups hold data that the relay lacks
	WarningTakeover          = "takeover"           // another copy of the relay owns a bucket, the backup folder or the linked blobs
	WarningDuplicateID       = "duplicate_id"       // another computer announces this relay's ID
)
