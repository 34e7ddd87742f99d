package porttest

import (
	"net"
	"testing"
)

func TestPortIsReservedOnce(t *testing.T) {
	if addr := ReserveAddr(t); reserve(t, addr) {
		t.Errorf("%s is reserved twice", addr)
	}
}

func TestPortInUseIsNotReserved(t *testing.T) {
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()

	if addr := busy.Addr().(*net.TCPAddr).AddrPort(); reserve(t, addr) {
		t.Errorf("%s is in use, but reserved", addr)
	}
}
