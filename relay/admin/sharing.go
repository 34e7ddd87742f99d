package admin

import (
	"context"
	"time"
)

// Sharing connects new devices to the relay. Errors are user-facing. [Relay.Changes] also
// signals when a device pairs or a browser opens the welcome page.
type Sharing interface {
	// ShareInfo returns what other apps need to connect.
	ShareInfo(ctx context.Context) (ShareInfo, error)

	// StartPairing creates a code that one device can redeem for a key within ten
	// minutes. It fails unless the relay is shared or open.
	StartPairing(ctx context.Context, request PairingRequest) (Pairing, error)

	// Pairing returns the state of a pairing. It returns ErrNotFound if the pairing was
	// canceled or the relay has restarted.
	Pairing(ctx context.Context, id string) (Pairing, error)

	// CancelPairing invalidates a code. It has no effect on a device that has already
	// paired, and ignores an unknown ID.
	CancelPairing(ctx context.Context, id string) error
}

// ShareInfo describes how devices reach the relay.
type ShareInfo struct {
	URL     string `json:"url"`      // HTTPS address for apps
	PageURL string `json:"page_url"` // HTTP address of the welcome page, to test a connection
	CA      string `json:"ca"`       // the local CA's certificate as PEM

	// Pin is the relay's identity key in the form of curl's --pinnedpubkey.
	Pin string `json:"pin,omitempty"`
}

// PairingRequest describes the key that a pairing device receives.
type PairingRequest struct {
	Space  string `json:"space,omitempty"`  // default: "default"
	Access Access `json:"access,omitempty"` // default: AccessWrite
	Admin  bool   `json:"admin,omitempty"`  // the new key permits the owner's operations
}

// Pairing is a pairing code and its state.
type Pairing struct {
	ID      string       `json:"id"`
	Code    string       `json:"code"`
	Space   string       `json:"space"`
	Access  Access       `json:"access"`
	Expires time.Time    `json:"expires"`
	State   PairingState `json:"state"`
	Device  string       `json:"device,omitempty"` // name of the paired device
	Admin   bool         `json:"admin,omitempty"`  // the new key permits the owner's operations

	// Browser is the address of the last network client that opened the welcome page
	// while the code was waiting.
	Browser string `json:"browser,omitempty"`

	// ShortCode is eight digits, such as "1234-5678", that a device can enter instead of Code.
	// It is empty once the digits have ended.
	ShortCode string `json:"short_code,omitempty"`

	// ShortCodeEnd says why ShortCode has ended while Code is still waiting.
	ShortCodeEnd ShortCodeEnd `json:"short_code_end,omitempty"`
}

// ShortCodeEnd is the reason why the digits of a waiting [Pairing] no longer work.
type ShortCodeEnd string

// Reasons for the end of a short code.
const (
	ShortCodeExhausted  ShortCodeEnd = "exhausted"  // the relay has answered all attempts that it allows
	ShortCodeSuperseded ShortCodeEnd = "superseded" // a newer pairing has started
)

// PairingState is the state of a [Pairing].
type PairingState string

// Pairing states.
const (
	PairingWaiting PairingState = "waiting"
	PairingDone    PairingState = "paired"
	PairingExpired PairingState = "expired"
)
