package localuser

import (
	"encoding/binary"
	"errors"
	"net"
	"os"
	"os/user"
	"testing"
	"time"

	"golang.org/x/sys/windows"
)

// Wine knows the process of a Windows program's socket, so the probe must pass there too.
func TestWindowsLookup(t *testing.T) {
	if !probe() {
		t.Error("the probe has failed")
	}
	self, err := user.Current()
	check(t, err)

	conn := connect(t, new(net.Dialer), "127.0.0.1:0")
	client := unmap(conn.LocalAddr().(*net.TCPAddr).AddrPort())
	server := unmap(conn.RemoteAddr().(*net.TCPAddr).AddrPort())
	id, err := lookUp(client, server)
	if err != nil || id != self.Uid {
		t.Errorf("got %q, %v; want %q", id, err, self.Uid)
	}

	check(t, newPolicy(t).Check(requestFrom(conn)))
	t.Run("closed socket", TestFailedLookupRefuses)
	t.Run("reused port", TestReusedPortDoesNotAnswerForClient)
	t.Run("half-closed socket", TestHalfClosedClientIsAdmitted)
}

func TestWindowsLookupOverIPv6(t *testing.T) {
	conn := connect(t, new(net.Dialer), "[::1]:0")
	s, err := findSocket(conn.LocalAddr().(*net.TCPAddr).AddrPort(), conn.RemoteAddr().(*net.TCPAddr).AddrPort())
	check(t, err)

	// Wine reads the wrong column of /proc/net/tcp6, and so finds no process.
	isWine := windows.NewLazySystemDLL("ntdll.dll").NewProc("wine_get_version").Find() == nil
	if !isWine || s.pid != 0 {
		check(t, newPolicy(t).Check(requestFrom(conn)))
	}
}

func TestWindowsOtherAccount(t *testing.T) {
	conn := connect(t, new(net.Dialer), "127.0.0.1:0")
	self, err := processID()
	check(t, err)

	const localService = "S-1-5-19"
	service := Policy{self: localService}
	if err := service.Check(requestFrom(conn)); err == nil || errors.Is(err, errNoSocket) {
		t.Errorf("got %v, want the refusal of this account", err)
	}
	service.entries = []string{self}
	check(t, service.Check(requestFrom(conn)))
}

func TestWindowsReusedProcessID(t *testing.T) {
	s := socket{pid: uint32(os.Getpid()), created: windows.NsecToFiletime(time.Now().UnixNano())}
	_, err := ownerOf(s)
	check(t, err)

	s.created = windows.NsecToFiletime(time.Now().AddDate(-1, 0, 0).UnixNano())
	if _, err := ownerOf(s); !errors.Is(err, errNoSocket) {
		t.Errorf("a socket that is older than its process: got %v", err)
	}
}

func TestWindowsRowSizes(t *testing.T) {
	if v4, v6 := binary.Size(row4{}), binary.Size(row6{}); v4 != 160 || v6 != 192 {
		t.Errorf("the rows have %d and %d bytes", v4, v6)
	}
}
