package client

import "testing"

// StartRelay gives the external tests a device's options, and a function that backs up its relay.
func StartRelay(t *testing.T) (o Options, backUp func() (restore func())) {
	f := newFixture(t)
	return f.options("p"), f.backUp
}

// StartRelayToWipe gives the external tests a device's options, and a function that wipes its relay
// and returns the options with a new access key.
func StartRelayToWipe(t *testing.T) (o Options, wipe func() Options) {
	f := newFixture(t)
	o = f.withNewAccessKey(f.options("p"), "old", "app")
	return o, func() Options {
		f.wipe()
		return f.withNewAccessKey(o, "new", "app")
	}
}
