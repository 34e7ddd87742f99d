package admin

import "time"

// PlainHTTPWarning says what an owner accepts by allowing plain HTTP for a phone.
const PlainHTTPWarning = "Anyone on the Wi-Fi who intercepts traffic can read the files and take the password, " +
	"and then read and change those folders."

// Phones manages the phones to which this computer serves its folders. The window offers these
// operations only if its folders implement them. They need no relay, and may block.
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
	LastRequest time.Time // zero if there was none
	CodeUnused  bool      // no browser has used its latest code, which may have expired
	Problem     string    // why it cannot connect now, or ""
}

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
}
