package admin

// SystemEventKind is a kind of system event. The relay publishes system events to the _relay
// stream of each space, except for kinds that the owner has disabled.
type SystemEventKind string

// System event kinds.
const (
	SystemEventCreated  SystemEventKind = "streams_created"
	SystemEventMoved    SystemEventKind = "streams_moved"
	SystemEventRefusals SystemEventKind = "refusals" // refusals of authenticated clients
	SystemEventBackups  SystemEventKind = "backups"
	SystemEventChecks   SystemEventKind = "checks"
	SystemEventDisk     SystemEventKind = "disk"    // disk space is low, or has recovered
	SystemEventDevices  SystemEventKind = "devices" // a key was added or revoked
)

// SystemEventKinds lists all system event kinds.
func SystemEventKinds() []SystemEventKind {
	return []SystemEventKind{
		SystemEventCreated, SystemEventMoved, SystemEventRefusals, SystemEventBackups, SystemEventChecks, SystemEventDisk,
		SystemEventDevices,
	}
}
