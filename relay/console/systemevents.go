package console

// Happening is a kind of system event. The relay publishes system events to the _relay
// stream of each space, except for kinds that the owner has disabled.
type Happening string

// SystemEventKind is the standard name of [Happening].
type SystemEventKind = Happening

// System event kinds.
const (
	HappeningCreated  Happening = "streams_created"
	HappeningMoved    Happening = "streams_moved"
	HappeningRefusals Happening = "refusals" // refusals of authenticated clients
	HappeningBackups  Happening = "backups"
	HappeningChecks   Happening = "checks"
	HappeningDisk     Happening = "disk"    // disk space is low, or has recovered
	HappeningDevices  Happening = "devices" // a key was added or revoked
)

// Happenings lists all system event kinds.
func Happenings() []SystemEventKind {
	return []SystemEventKind{
		HappeningCreated, HappeningMoved, HappeningRefusals, HappeningBackups, HappeningChecks, HappeningDisk,
		HappeningDevices,
	}
}
