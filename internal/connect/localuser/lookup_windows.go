package localuser

import (
	"errors"
	"fmt"
	"net/netip"
	"time"

	"golang.org/x/sys/windows"
)

// lookUp returns the ID of the account whose process has connected from client to server. Unless
// this process is elevated, Windows denies it the token of another account's process.
func lookUp(client, server netip.AddrPort) (string, error) {
	s, err := findSocket(client, server)
	if err != nil {
		return "", err
	}
	if s.pid == 0 { // the socket is closed, or belongs to a program outside Wine
		return "", errNoSocket
	}

	id, err := ownerOf(s)
	if err != nil && !errors.Is(err, errNoSocket) {
		return "", fmt.Errorf("inspect its process: %w", err)
	}
	return id, err
}

// ownerOf returns the ID of the account whose process has created s.
func ownerOf(s socket) (string, error) {
	process, err := windows.OpenProcess(windows.PROCESS_QUERY_LIMITED_INFORMATION, false, s.pid)
	if errors.Is(err, windows.ERROR_INVALID_PARAMETER) { // the process has ended
		return "", errNoSocket
	}
	if err != nil {
		return "", err
	}
	defer windows.CloseHandle(process) //nolint:errcheck // the handle is valid

	// A socket can outlive its process, and a later process of another account can get the same ID.
	var started, exited, kernel, user windows.Filetime
	if err := windows.GetProcessTimes(process, &started, &exited, &kernel, &user); err != nil {
		return "", err
	}
	dated := s.created != windows.Filetime{} // Wine has no date
	if dated && startedAfter(timeOf(started), timeOf(s.created), time.Now()) {
		return "", errNoSocket
	}
	return accountOf(process)
}

func timeOf(t windows.Filetime) time.Time { return time.Unix(0, t.Nanoseconds()) }
