package protocol

// RecoveryPath is the route at which a client gets a [Recovery] with GET. The parameter "stream"
// is optional. It is an addition to protocol v1.
const RecoveryPath = "/recovery/v1"

// RecoveryHeader is set in the response to /v1/limits by a relay that serves [RecoveryPath]. Another
// relay would record a request for that route as a refusal.
const RecoveryHeader = "Hearth-Recovery"

// Recovery is what a client needs to seal a stream's key to the owner's recovery file, and to judge
// a stream whose key was sealed.
type Recovery struct {
	Recipient string `cbor:"0,keyasint,omitempty"` // the age public key of the relay's backups
	Created   int64  `cbor:"1,keyasint,omitempty"` // when the stream's first entry was written, in Unix milliseconds
	Creator   string `cbor:"2,keyasint,omitempty"` // the name of the access key that wrote it, if any
	ReadOnly  bool   `cbor:"3,keyasint,omitempty"` // the client may not append

	// Backup is nil without a stream. The protocol lets a relay omit it.
	Backup *StreamBackup `cbor:"4,keyasint,omitempty"`
}

// StreamBackup says how much of a stream the relay's newest backups hold. A backup inside the
// data folder does not count.
type StreamBackup struct {
	Head     uint64 `cbor:"0,keyasint,omitempty"` // the last position that a complete backup holds
	Made     int64  `cbor:"1,keyasint,omitempty"` // when that backup began, or else the newest one, in Unix milliseconds
	SameDisk bool   `cbor:"2,keyasint,omitempty"` // that backup is on the disk of the relay's data

	// Uncertain means that a backup may hold more, but is unavailable, is incomplete, needs an
	// earlier recovery file, or does not record the position.
	Uncertain bool `cbor:"3,keyasint,omitempty"`

	FolderPlan bool `cbor:"4,keyasint,omitempty"` // backups to a folder are scheduled
	BucketPlan bool `cbor:"5,keyasint,omitempty"` // backups to a bucket are scheduled
}
