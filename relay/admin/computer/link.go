package computer

import (
	"context"

	"hearth/relay/admin"
)

// Link switches the program between running its own relay and serving another computer's
// relay on localhost. Errors are user-facing.
type Link interface {
	// LocalRelay returns the local relay, or nil while the program is linked. The result
	// changes only during Connect and Disconnect, even if they fail.
	LocalRelay() admin.Owner

	// State returns the current state. It does not block.
	State() LinkState

	// Connect pairs with the relay that issued code. It then stops the local relay, whose
	// data is kept, or replaces the current link. If pairing fails, nothing changes. addr
	// is the relay's HOST:PORT, or "" to search the network.
	Connect(ctx context.Context, code, addr string) error

	// Retry makes an unreachable link try again at once, and waits until an attempt has ended or ctx is done.
	Retry(ctx context.Context)

	// Disconnect starts the local relay and deletes this device's key.
	Disconnect(ctx context.Context) error

	// Desktop returns the desktop settings while the program is linked.
	Desktop() (admin.Desktop, error)

	// SetLogin enables or disables start at login.
	SetLogin(enabled bool) error

	// DeviceStatus returns what the relay last told this computer. It does not block.
	DeviceStatus() admin.DeviceStatus

	// Remote returns the linked relay if this computer is an administrator, and otherwise nil.
	// The result is the same value until either fact changes.
	Remote() admin.Owner

	// Addresses returns the HOST:PORT addresses that the user entered for the relay.
	Addresses() []string

	// SetAddresses checks, saves and applies them.
	SetAddresses(addresses []string) error

	// ChangeDesktop saves this computer's desktop settings.
	ChangeDesktop(change admin.DesktopChange) error
}

// LinkState describes the connection to another computer's relay.
type LinkState struct {
	Status  LinkStatus `json:"status"`
	Message string     `json:"message,omitempty"` // what is wrong and what to do

	// Reason and Advice say the same as Message in short sentences, for the window. They are
	// empty unless the relay is unreachable.
	Reason string `json:"-"`
	Advice string `json:"-"`

	// WrongRelay means that another relay answers at Address, as after a reinstallation.
	WrongRelay bool `json:"wrong_relay,omitempty"`

	// Offline means that the relay is unreachable without a sign of a fault, as for a laptop away from home.
	Offline bool `json:"offline,omitempty"`

	// Mismatch says why an administrator cannot manage the relay; see [admin.MismatchError]. It is empty otherwise.
	Mismatch string `json:"-"`

	Relay   string       `json:"relay"`   // the relay's name
	Address string       `json:"address"` // the relay's last known HOST:PORT
	URL     string       `json:"url"`     // address for apps on this computer
	Device  string       `json:"device"`  // this computer's name on the relay
	Space   string       `json:"space"`
	Access  admin.Access `json:"access"`
}

// LinkStatus is the status in a [LinkState].
type LinkStatus string

// Link statuses.
const (
	LinkOff         LinkStatus = "" // the program runs its own relay
	LinkConnecting  LinkStatus = "connecting"
	LinkConnected   LinkStatus = "connected"   // the relay has answered the last probe, a few seconds ago
	LinkUnreachable LinkStatus = "unreachable" // retried automatically
	LinkRevoked     LinkStatus = "revoked"     // the relay refuses the key; pair again
)
