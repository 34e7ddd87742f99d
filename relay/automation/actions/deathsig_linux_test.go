package actions

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"
)

func TestProgramEndsWithRelay(t *testing.T) {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	deadline := time.Now().Add(time.Minute)
	if err := l.SetDeadline(deadline); err != nil {
		t.Fatal(err)
	}
	relay := exec.CommandContext(t.Context(), os.Args[0], helperArg, "run", l.Addr().String())
	if err := relay.Start(); err != nil {
		t.Fatal(err)
	}
	conn, err := l.Accept() // from the child
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := relay.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = relay.Wait() // killed
	if err := conn.SetReadDeadline(deadline); err != nil {
		t.Fatal(err)
	}
	_, err = conn.Read(make([]byte, 1))
	if errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("the program outlived the relay")
	}
}
