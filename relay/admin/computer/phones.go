package computer

import "time"

// PlainHTTPWarning says what an owner accepts by allowing plain HTTP for a phone.
const PlainHTTPWarning = "Anyone on the Wi-Fi who intercepts traffic can read the files and take the password, " +
	"and then read and change those folders."

// Phones manages the phones to which this computer serves its folders. Its operations need
// no relay, and may block.
type Phones interface {
	// Phones returns the phones in display order.
	Phones() ([]Phone, error)

	// AddPhone adds a phone, or changes the one with that name, and returns a new pairing code.
	AddPhone(r PhoneRequest) (PhoneCode, error)

	// NewPhonePassword returns a new password for a phone's WebDAV apps.
	NewPhonePassword(name string) (PhoneLogin, error)

	// RevokePhone removes a phone and ends its open requests.
	RevokePhone(name string) error
}

// PhoneRequest says what a phone may do.
type PhoneRequest struct {
	Name     string
	Dirs     []string // of synced folders
	ReadOnly bool
	HTTP     bool // plain HTTP is allowed
}

// Phone describes a phone.
type Phone struct {
	PhoneRequest

	URL         string    // at which it reaches this computer now, or ""
	Networks    []string  // the subnets on which it got a code
	LastRequest time.Time // zero if there was none
	CodeUnused  bool      // no browser has used its latest code, which may have expired

	Problem     string       // why it is not served now, with the cure, or ""; it may name files
	ProblemKind PhoneProblem // empty if Problem is

	// Note describes a connection that was refused since the last request. A stranger can cause
	// it, so it is no problem.
	Note string
}

// PhoneProblem is a kind of reason why a phone is not served.
type PhoneProblem string

// Reasons why a phone cannot connect, or lacks a folder.
const (
	PhoneStopped            PhoneProblem = "stopped"       // neither the window nor "sync --all" runs
	PhoneUnserved           PhoneProblem = "unserved"      // a busy port, or invalid settings
	PhoneCopied             PhoneProblem = "copied"        // the data folder was copied or moved
	PhoneOtherNetwork       PhoneProblem = "other_network" // a new router, or a laptop away from home
	PhoneCertificateExpired PhoneProblem = "certificate_expired"
	PhoneFolderGone         PhoneProblem = "folder_gone"
)

// Reasons why a request with the phone's secret was refused.
const (
	PhoneNoSpace           PhoneProblem = "no_space"
	PhoneFileTooLarge      PhoneProblem = "file_too_large"
	PhoneFilesLeftOff      PhoneProblem = "files_left_off"
	PhoneFolderUnavailable PhoneProblem = "folder_unavailable"
)

// PhoneAddressRefused is the kind of [Phone.Note], and never a ProblemKind. It must raise no alert.
const PhoneAddressRefused PhoneProblem = "address_refused"

// PhoneCode pairs a phone's browser once.
type PhoneCode struct {
	URL     string // with the code in its fragment
	Expires time.Time

	// FirewallTodo says how to let the phone through this computer's firewall, and FirewallCommand
	// is the shell command for it, if there is one. Both are empty if no firewall is found.
	FirewallTodo, FirewallCommand string
}

// PhoneLogin is what a WebDAV app asks for.
type PhoneLogin struct {
	URL, User, Password string

	LocalURL string // like URL, with the computer's .local name; "" if the phone cannot use it
}

// LocalURLAdvice says when an app should use [PhoneLogin.LocalURL].
const LocalURLAdvice = "The .local name keeps working when the computer's IP address changes, but not through a VPN, and not in every app."
