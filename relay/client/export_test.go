package client

import "testing"

// StartRelay gives the external tests a device's options, and a function that backs up its relay.
func StartRelay(t *testing.T) (o Options, backUp func() (restore func())) {
	f := newFixture(t)
	return f.options("p"), f.backUp
}
