package refusal

import (
	"testing"

	"hearth/internal/base/cause"
)

// The messages include those of earlier releases, which were stored without a cause.
func TestReasonOfStored(t *testing.T) {
	for message, want := range map[string]string{
		"this key was revoked: pair the device again, or ask the relay's owner for a new key": "this key was revoked",
		"this key has expired: pair the device again, or ask the relay's owner for a new key": "this key has expired",
		"this key is read-only: ask the relay's owner for a key with write access":            "this key is read-only",
		"unknown key: correct it, or ask the relay's owner for a new key":                     "unknown key",
		"this relay requires a key: pair the device, or ask the relay's owner for a key":      "this relay requires a key",
		"this relay accepts local clients only: its owner can share it with the network":      ownerReasons[cause.LocalOnly],
		"this relay is for its own machine only: its owner can open it to the network":        ownerReasons[cause.LocalOnly],
		"the stream is corrupt and the relay's owner must restore it; see the relay's log":    ownerReasons[cause.CorruptStream],
		"only the relay's owner can change event schemas":                                     "the client needs the owner token for this request",
		`no rule "ask the relay's owner"`:                                                     `no rule "ask the relay's owner"`,
	} {
		if got := Reason(cause.OfStored(message), message); got != want {
			t.Errorf("the reason for %q is %q, want %q", message, got, want)
		}
	}
}
