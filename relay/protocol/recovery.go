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
}
