package cause

import "strings"

// Phrases of protocol v1, whose refusals have no field for a cause. Built apps and other
// computers search for them, so they must not change.
const (
	IncompleteBody = "body is incomplete"
	ErasedName     = "was erased, and its name is blocked"
	UnreachableAt  = " is unreachable at " // follows the relay's name in quotes
)

// OfMessage returns the cause that a refusal of protocol v1 states in its message, or "".
func OfMessage(message string) Code {
	switch {
	case strings.Contains(message, `"`+UnreachableAt):
		return Unreachable
	case strings.Contains(message, IncompleteBody):
		return Dropout
	case strings.Contains(message, ErasedName):
		return Erased
	}
	return ""
}

// storedPhrases are the words of stored refusals that have no code. The first match counts.
var storedPhrases = []struct {
	phrase string
	code   Code
}{
	{"the relay has no certificate", NoCertificate},
	{"offered no supported", Incompatible},
	{"closed the connection, and the certificate is valid only for", ClosedOtherName},
	{"closed the connection", Closed},
	{"a browser rejected", Browser},
	{"the relay's CA is too old for Mbed TLS", OldCA},
	{"not valid at the client's time", CertificateAge},
	{"the certificate is valid only for", OtherName},
	{"from tls_cert", OwnCertificate},

	{"no hook has this URL", UnknownHook},
	{"path not found", UnknownPath},
	{ErasedName, Erased},
	{"is not an administrator", NotAdmin},
	{"this key is read-only", ReadOnly},
	{"pairing requires a direct TLS connection", PairingName},
	{"the pairing code is wrong", WrongCode},
	{"this key was revoked", Revoked},
	{"this key has expired", Expired},
	{"unknown key: ", UnknownKey},
	{"this relay requires a key", NoKey},
	{": its owner can ", LocalOnly},
	{"only the relay's owner can ", OwnerOnly},
	{"the stream is corrupt and ", CorruptStream},
	{"cannot reach its blob store", BlobsOffline},
	{"of this computer needs an access key, or an entry in local_users", OtherUser},
	{"of the linked computer needs an access key", LinkedUser},
	{"its socket is closed, or in another system", NoSocket},
	{"an unknown user of this computer", UnknownUser},
}

// OfStored returns the cause of a refusal that was stored without one, or "".
func OfStored(message string) Code {
	for _, p := range storedPhrases {
		if strings.Contains(message, p.phrase) {
			return p.code
		}
	}
	return ""
}
