package server

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// portOwner describes the process listening on port, or returns "" if it is unknown. Only
// root can see other users' sockets.
func portOwner(port uint16) string {
	sockets := make(map[string]bool)
	for _, table := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		addListening(sockets, table, port)
	}
	if len(sockets) == 0 {
		return ""
	}
	descriptors, err := filepath.Glob("/proc/[0-9]*/fd/*")
	if err != nil {
		return ""
	}
	for _, d := range descriptors {
		target, err := os.Readlink(d)
		if err != nil || !sockets[target] {
			continue
		}
		process := filepath.Dir(filepath.Dir(d))
		name, err := os.ReadFile(filepath.Join(process, "comm"))
		if err != nil {
			return ""
		}
		return fmt.Sprintf("%s (process %s)", strings.TrimSpace(string(name)), filepath.Base(process))
	}
	return ""
}

// addListening adds the sockets listening on port, named like their links in /proc. See
// proc_net_tcp in the kernel documentation.
func addListening(sockets map[string]bool, table string, port uint16) {
	// Column indexes.
	const (
		local  = 1 // address:port in hexadecimal
		state  = 3
		inode  = 9
		listen = "0A" // the TCP_LISTEN state
	)
	f, err := os.Open(table)
	if err != nil {
		return
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		columns := strings.Fields(lines.Text())
		if len(columns) <= inode || columns[state] != listen {
			continue
		}
		_, hex, _ := strings.Cut(columns[local], ":")
		if n, err := strconv.ParseUint(hex, 16, 16); err == nil && uint16(n) == port {
			sockets["socket:["+columns[inode]+"]"] = true
		}
	}
}
