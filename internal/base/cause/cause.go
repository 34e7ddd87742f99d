// Package cause recognizes the cause of an error: by its type within a process, and by a fixed
// phrase if the error reaches another process only as text.
//
// Each constant is a part of the message, which is all that the protocol and the saved
// refusals carry. Other releases send and expect the same text, so it must not change.
package cause

// The causes.
const (
	IncompleteBody = "body is incomplete"
	UnknownHook    = "no hook has this URL"
	UnknownPath    = "path not found"
	Erased         = "was erased, and its name is blocked"
	NotAdmin       = "is not an administrator"
	WrongCode      = "the pairing code is wrong"
	PairingName    = "pairing requires a direct TLS connection with the server name "
	ReadOnly       = "this key is read-only"
	Revoked        = "this key was revoked"
	PageNeedsKey   = `a web page needs an access key: create one with "hearth keys add"`
	Unreachable    = " is unreachable at "
	NoSpace        = "free some space"
	Unreadable     = "The relay cannot read its database."
	BackupFailed   = "Backup failed: "
	PublicClient   = "A client at the public address "
	CorruptPage    = "database disk image is malformed" // from SQLite
	CorruptStream  = " is corrupt at position "
	UncheckedBlobs = "Some blobs cannot be checked: "
)

// Causes for which a loopback client without a key is refused.
const (
	OtherUser   = "of this computer needs an access key, or an entry in local_users"
	LinkedUser  = "of the linked computer needs an access key, or an entry in local_users there"
	UnknownUser = "an unknown user of this computer needs an access key"
	NoSocket    = "its socket is closed, or in another system"
)

// Codes of the refusals that precede a request. No client receives them.
const (
	TLSFailed         = "tls_failed"
	PairingUnfinished = "pairing_unfinished"
)

// Causes of [TLSFailed].
const (
	Closed         = "closed the connection"
	OtherName      = "the certificate is valid only for"
	CertificateAge = "not valid at the client's time"
	Untrusted      = "rejected the certificate"
	Browser        = "a browser"
	OldCA          = "the relay's CA is too old for Mbed TLS"
	OwnCertificate = "from tls_cert"
	NoCertificate  = "the relay has no certificate"
	Incompatible   = "offered no supported"
)

// Phrases of the network test, by which pairing selects its results.
const (
	AnnouncedCheck = "Announced on the network" // a title
	FirewallCheck  = "Firewall"                 // a title
	NoFirewall     = "No firewall was found"    // begins the detail
)
