package automation

import (
	"encoding/json"
	"slices"
)

// RelayStream is the stream that holds a space's system events. It is not a valid v1
// name, so it cannot collide with a client's stream.
const RelayStream = "_relay"

// SystemEventKind is a category of system events that the owner can enable or disable.
type SystemEventKind string

// System event kinds.
const (
	StreamsCreated SystemEventKind = "streams_created"
	StreamsMoved   SystemEventKind = "streams_moved"
	Refusals       SystemEventKind = "refusals"
	Backups        SystemEventKind = "backups"
	Checks         SystemEventKind = "checks"
	DiskRoom       SystemEventKind = "disk"
	Devices        SystemEventKind = "devices"
)

// SystemEventKinds lists the kinds that the relay publishes.
func SystemEventKinds() []SystemEventKind {
	return []SystemEventKind{StreamsCreated, StreamsMoved, Refusals, Backups, Checks, DiskRoom, Devices}
}

// SystemEvent is an event about the relay itself. The system actor "relay" publishes it
// to the [RelayStream] of each affected space. System events are rate limited; [LeftOut]
// counts the dropped ones.
type SystemEvent interface {
	typeAndKind() (eventType string, kind SystemEventKind)
}

// StreamCreated reports that a stream was created by its first write or an import.
type StreamCreated struct {
	Stream   string `json:"stream"`   // the stream name
	Holds    string `json:"holds"`    // "entries" or "events"
	Identity string `json:"identity"` // in lowercase hexadecimal
	Head     uint64 `json:"head"`     // the last position
}

// StreamMoved reports that a stream other than _relay has a new head. It is published at
// most once per second for a stream of entries and once per minute for a stream of events,
// and is delayed under load. While no rule or client uses it, it is delayed by another hour.
type StreamMoved struct {
	Stream string `json:"stream"` // the stream name
	Head   uint64 `json:"head"`   // the last position
	Moves  uint64 `json:"moves"`  // the number of commits since the previous event about this stream
}

// DeviceRefused reports a refusal of a client that has a key or runs on the relay's
// computer. It is published at most once per minute per code and key, and describes the
// latest refusal.
type DeviceRefused struct {
	Code   string `json:"code"`   // the v1 or reflexr.v1 error code
	Action string `json:"action"` // "write", "read", "wait" or "other"
	Stream string `json:"stream"` // the requested stream, or empty
	Key    string `json:"key"`    // the client's key ID, or empty
	Count  uint64 `json:"count"`  // the number of refusals since the previous event
}

// BackupDone reports that a backup was written and verified.
type BackupDone struct {
	File      string `json:"file"` // the file name in the backup folder
	Streams   int    `json:"streams"`
	Entries   uint64 `json:"entries"`
	Bytes     int64  `json:"bytes"` // the file size
	Encrypted bool   `json:"encrypted"`
	Lacking   int    `json:"lacking"`           // the number of corrupt streams that were omitted
	Offsite   bool   `json:"offsite,omitempty"` // the backup is in a bucket
}

// BackupFailed reports that a backup failed. The details appear only in the window and
// the log, so that clients do not learn local paths.
type BackupFailed struct {
	Reason  BackupFailure `json:"reason"`
	Offsite bool          `json:"offsite,omitempty"` // the backup was to a bucket
}

// BackupFailure is the reason why a backup failed.
type BackupFailure string

// Backup failure reasons.
const (
	FolderMissing    BackupFailure = "folder_missing"    // for example, an unmounted share
	FolderForbidden  BackupFailure = "folder_forbidden"  // no write permission
	FolderOthers     BackupFailure = "folder_others"     // the folder belongs to another relay
	FolderFull       BackupFailure = "folder_full"       // not enough disk space
	BackupUnreadable BackupFailure = "backup_unreadable" // the written backup failed verification
	BackupOther      BackupFailure = "other"
)

// BackupFailures lists all backup failure reasons.
func BackupFailures() []BackupFailure {
	return []BackupFailure{FolderMissing, FolderForbidden, FolderOthers, FolderFull, BackupUnreadable, BackupOther}
}

// Verified reports that the hash chains of one or all streams were verified.
type Verified struct {
	Stream  string `json:"stream"` // the verified stream; empty for all streams
	Streams int    `json:"streams"`
	Entries uint64 `json:"entries"`
	Bytes   uint64 `json:"bytes"`   // the total size of the entries
	Damaged int    `json:"damaged"` // the number of corrupt streams
	Faults  int    `json:"faults"`  // the number of other database problems
}

// StreamCorrupt reports that verification found a corrupt stream. The stream is no longer
// served.
type StreamCorrupt struct {
	Stream   string `json:"stream"`   // the stream name
	Position uint64 `json:"position"` // the first position known to be corrupt
}

// DiskLow reports that the relay's disk is nearly full. It is not repeated before a
// [DiskOK].
type DiskLow struct {
	Free uint64 `json:"free"` // in bytes
}

// DiskOK reports that the relay's disk has enough free space again.
type DiskOK struct {
	Free uint64 `json:"free"` // in bytes
}

// DevicePaired reports that a device received a key.
type DevicePaired struct {
	Key  string `json:"key"`  // the key ID
	Name string `json:"name"` // the device's display name
}

// KeyRevoked reports that a device's key was revoked.
type KeyRevoked struct {
	Key  string `json:"key"`  // the key ID
	Name string `json:"name"` // the device's display name
}

// DeviceSilent reports that a device has not synced a folder for 14 days.
type DeviceSilent struct {
	Key  string `json:"key"`  // the key ID
	Name string `json:"name"` // the device's display name
}

// Noticed is a notification to the owner from a rule's notify action. It cannot be
// disabled.
type Noticed struct {
	Title  string `json:"title"`
	Text   string `json:"text"`
	Stream string `json:"stream"` // the stream in which the rule fired
	Rule   string `json:"rule"`
	RunID  string `json:"run_id"`
}

// LeftOut reports that earlier system events were dropped because of the rate limit or a
// full disk. Clients that depend on them should reload the current state.
type LeftOut struct {
	Count uint64 `json:"count"`
}

func (StreamCreated) typeAndKind() (string, SystemEventKind) { return "stream_created", StreamsCreated }
func (StreamMoved) typeAndKind() (string, SystemEventKind)   { return "stream_moved", StreamsMoved }
func (DeviceRefused) typeAndKind() (string, SystemEventKind) { return "device_refused", Refusals }
func (BackupDone) typeAndKind() (string, SystemEventKind)    { return "backup_done", Backups }
func (BackupFailed) typeAndKind() (string, SystemEventKind)  { return "backup_failed", Backups }
func (Verified) typeAndKind() (string, SystemEventKind)      { return "verified", Checks }
func (StreamCorrupt) typeAndKind() (string, SystemEventKind) { return "damaged", Checks }
func (DiskLow) typeAndKind() (string, SystemEventKind)       { return "disk_low", DiskRoom }
func (DiskOK) typeAndKind() (string, SystemEventKind)        { return "disk_ok", DiskRoom }
func (DevicePaired) typeAndKind() (string, SystemEventKind)  { return "device_paired", Devices }
func (KeyRevoked) typeAndKind() (string, SystemEventKind)    { return "key_revoked", Devices }
func (DeviceSilent) typeAndKind() (string, SystemEventKind)  { return "device_silent", Devices }
func (Noticed) typeAndKind() (string, SystemEventKind)       { return "noticed", "" }
func (LeftOut) typeAndKind() (string, SystemEventKind)       { return "left_out", "" }

// SystemEventType returns the event type of e.
func SystemEventType(e SystemEvent) string {
	name, _ := e.typeAndKind()
	return name
}

// KindOf returns the kind of e, or "" if e cannot be disabled.
func KindOf(e SystemEvent) SystemEventKind {
	_, kind := e.typeAndKind()
	return kind
}

// SystemEvents returns the zero value of each system event type.
func SystemEvents() []SystemEvent {
	return []SystemEvent{
		StreamCreated{},
		StreamMoved{},
		DeviceRefused{},
		BackupDone{},
		BackupFailed{},
		Verified{},
		StreamCorrupt{},
		DiskLow{},
		DiskOK{},
		DevicePaired{},
		KeyRevoked{},
		DeviceSilent{},
		Noticed{},
		LeftOut{},
	}
}

// MarshalSystemEvent encodes e as JSON, with its type first.
func MarshalSystemEvent(e SystemEvent) ([]byte, error) {
	members, err := json.Marshal(e)
	if err != nil {
		return nil, err
	}
	return slices.Concat([]byte(`{"type":"`+SystemEventType(e)+`",`), members[1:]), nil
}
