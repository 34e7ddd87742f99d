package phones

import (
	"os"
	"testing"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
)

// The firewall rule has the ports in use, and the saved ports while nothing runs.
func TestInbound(t *testing.T) {
	t.Parallel()
	running := newHome(t) // both ports are chosen at the start
	run, err := attach.ReadRunFile(running.data)
	check(t, err)
	program, err := os.Executable()
	check(t, err)

	e, err := readEndpoint(running.data)
	check(t, err)
	in := running.store.inbound(e, running.store.status())
	relay := config.ListenAddr{Addr: config.Loopback, Port: in.RelayPort}
	if relay.URL() != run.URL || in.Phones.URL() != running.url || in.Program != program {
		t.Errorf("got %+v, want the relay at %s, and phones at %s in %s", in, run.URL, running.url, program)
	}

	stopped := &home{t: t, data: t.TempDir()}
	stopped.configure(`{"port": 7000, "phone_listen": "0.0.0.0:8000"}`)
	store := NewStore(stopped.data)
	e, err = readEndpoint(stopped.data)
	check(t, err)
	in = store.inbound(e, store.status())
	if in.RelayPort != 7000 || in.Phones.Port != 8000 || in.Program != "" {
		t.Errorf("got %+v, want the ports 7000 and 8000", in)
	}
}
