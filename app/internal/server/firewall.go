package server

import (
	"bufio"
	"fmt"
	"io/fs"
	"strings"
)

// allowHint accompanies a command that opens the firewall.
const allowHint = "If devices cannot reach the relay, allow it through the firewall."

// mdnsPort is the mDNS port (RFC 6762, section 3).
const mdnsPort = 5353

// firewall describes how to detect and configure a host firewall.
type firewall struct {
	name string
	// active reports whether the firewall is enabled, based on system files. It is nil
	// for built-in firewalls whose state cannot be read.
	active func(root fs.FS) bool
	// rule returns instructions and an optional shell command that allow the relay's port
	// and mDNS.
	rule func(port uint16) (todo, command string)
}

// firewalls lists the known firewalls by GOOS, front ends first.
var firewalls = map[string][]firewall{
	"linux": {
		{
			name:   "ufw",
			active: func(root fs.FS) bool { return hasLine(root, "etc/ufw/ufw.conf", "ENABLED=yes") },
			rule: func(port uint16) (todo, command string) {
				return allowHint, fmt.Sprintf("sudo ufw allow %d/tcp && sudo ufw allow %d/udp", port, mdnsPort)
			},
		},
		{
			name: "firewalld",
			active: func(root fs.FS) bool {
				return exists(root, "sys/fs/cgroup/system.slice/firewalld.service") ||
					exists(root, "sys/fs/cgroup/systemd/system.slice/firewalld.service")
			},
			rule: func(port uint16) (todo, command string) {
				return allowHint, fmt.Sprintf("sudo firewall-cmd --permanent --add-port=%d/tcp --add-service=mdns && sudo firewall-cmd --reload", port)
			},
		},
		{
			name: "nftables",
			active: func(root fs.FS) bool {
				return exists(root, "etc/systemd/system/sysinit.target.wants/nftables.service") ||
					exists(root, "etc/systemd/system/multi-user.target.wants/nftables.service") ||
					exists(root, "etc/runlevels/default/nftables")
			},
			rule: func(port uint16) (todo, command string) {
				return fmt.Sprintf("Add “tcp dport %d accept” and “udp dport %d accept” to the input chain in /etc/nftables.conf, then reload it.", port, mdnsPort), "sudo nft -f /etc/nftables.conf"
			},
		},
	},
	"windows": {{
		name: "the Windows firewall",
		rule: func(port uint16) (todo, command string) {
			return "Set the network to “private” in Windows Settings and allow Hearth when prompted. If Windows does not ask, run this command as administrator.",
				fmt.Sprintf(`netsh advfirewall firewall add rule name="Hearth" dir=in action=allow protocol=TCP localport=%d profile=private && netsh advfirewall firewall add rule name="Hearth (finding)" dir=in action=allow protocol=UDP localport=%d profile=private`, port, mdnsPort)
		},
	}},
	"darwin": {{
		name: "the macOS firewall",
		rule: func(uint16) (todo, command string) {
			return "Open System Settings. Under Network > Firewall > Options, allow incoming connections for Hearth. Under Privacy & Security > Local Network, turn on Hearth.", ""
		},
	}},
}

// detectFirewall returns the active firewall of the system whose file system is root.
func detectFirewall(system string, root fs.FS) (f firewall, ok bool) {
	for _, f := range firewalls[system] {
		if f.active == nil || f.active(root) {
			return f, true
		}
	}
	return firewall{}, false
}

func exists(root fs.FS, path string) bool {
	_, err := fs.Lstat(root, path)
	return err == nil
}

// hasLine reports whether a file contains line, ignoring case and surrounding space.
func hasLine(root fs.FS, path, line string) bool {
	f, err := root.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		if strings.EqualFold(strings.TrimSpace(lines.Text()), line) {
			return true
		}
	}
	return false
}
