package server

import (
	"bufio"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"strings"

	"hearth/discovery"
	"hearth/internal/netkit"
)

// allowHint accompanies a command that opens the firewall.
const allowHint = "If devices cannot reach the relay, allow your networks through the firewall."

// windowsHint is enough as long as Windows still prompts.
const windowsHint = "Set the network to “private” in Windows Settings and allow Hearth when prompted."

// firewall describes how to detect and configure a host firewall.
type firewall struct {
	name string
	// active reports whether the firewall is enabled, based on system files. It is nil
	// for built-in firewalls whose state cannot be read.
	active func(root fs.FS) bool
	// rule returns instructions and an optional shell command that allow the relay's port
	// and mDNS from the given subnets.
	rule func(port uint16, subnets []netip.Prefix) (todo, command string)
}

// firewalls lists the known firewalls by GOOS, front ends first.
var firewalls = map[string][]firewall{
	"linux": {
		{
			name:   "ufw",
			active: func(root fs.FS) bool { return hasLine(root, "etc/ufw/ufw.conf", "ENABLED=yes") },
			rule:   ufwRule,
		},
		{
			name: "firewalld",
			active: func(root fs.FS) bool {
				return exists(root, "sys/fs/cgroup/system.slice/firewalld.service") ||
					exists(root, "sys/fs/cgroup/systemd/system.slice/firewalld.service")
			},
			rule: firewalldRule,
		},
		{
			name: "nftables",
			active: func(root fs.FS) bool {
				return exists(root, "etc/systemd/system/sysinit.target.wants/nftables.service") ||
					exists(root, "etc/systemd/system/multi-user.target.wants/nftables.service") ||
					exists(root, "etc/runlevels/default/nftables")
			},
			rule: nftablesRule,
		},
	},
	"windows": {{
		name: "the Windows firewall",
		rule: func(port uint16, _ []netip.Prefix) (todo, command string) {
			program, err := os.Executable()
			if err != nil {
				return windowsHint, ""
			}
			return windowsRule(program, port, vpnSubnets())
		},
	}},
	"darwin": {{
		name: "the macOS firewall",
		rule: func(uint16, []netip.Prefix) (todo, command string) {
			return "Open System Settings. Under Network > Firewall > Options, allow incoming connections for Hearth. Under Privacy & Security > Local Network, turn on Hearth.", ""
		},
	}},
}

func ufwRule(port uint16, subnets []netip.Prefix) (todo, command string) {
	var commands []string
	for _, subnet := range subnets {
		const allow = "sudo ufw allow from %s to any port %d proto %s"
		commands = append(commands, fmt.Sprintf(allow, subnet, port, "tcp"), fmt.Sprintf(allow, subnet, netkit.MDNSPort, "udp"))
	}
	return allowHint, strings.Join(commands, " && ")
}

func firewalldRule(port uint16, subnets []netip.Prefix) (todo, command string) {
	var rules []string
	for _, subnet := range subnets {
		family := "ipv6"
		if subnet.Addr().Is4() {
			family = "ipv4"
		}
		const allow = "--add-rich-rule='rule family=%s source address=%s port port=%d protocol=%s accept'"
		rules = append(rules, fmt.Sprintf(allow, family, subnet, port, "tcp"), fmt.Sprintf(allow, family, subnet, netkit.MDNSPort, "udp"))
	}
	return allowHint, "sudo firewall-cmd --permanent " + strings.Join(rules, " ") + " && sudo firewall-cmd --reload"
}

func nftablesRule(port uint16, subnets []netip.Prefix) (todo, command string) {
	var rules []string
	for _, subnet := range subnets {
		family := "ip6"
		if subnet.Addr().Is4() {
			family = "ip"
		}
		const allow = "%s saddr %s %s dport %d accept"
		rules = append(rules, fmt.Sprintf(allow, family, subnet, "tcp", port), fmt.Sprintf(allow, family, subnet, "udp", netkit.MDNSPort))
	}
	return "Add “" + strings.Join(rules, "; ") + "” to the input chain in /etc/nftables.conf, then reload it.", "sudo nft -f /etc/nftables.conf"
}

// windowsRule replaces the program's inbound rules. A dismissed prompt leaves block rules,
// which override allow rules and suppress further prompts.
func windowsRule(program string, port uint16, vpns []netip.Prefix) (todo, command string) {
	shell := "Command Prompt or PowerShell"
	if strings.ContainsAny(program, "$`“”„") { // special within PowerShell's double quotes
		shell = "Command Prompt"
	}
	todo = windowsHint + " If Windows does not ask, open " + shell + " as administrator. The first command removes the rules that block Hearth, if there are any."

	const (
		remove = `netsh advfirewall firewall delete rule name=all dir=in program="%s"`
		allow  = `netsh advfirewall firewall add rule name=Hearth dir=in action=allow program="%s" protocol=%s localport=%d remoteip=%s profile=private`
	)
	commands := []string{
		fmt.Sprintf(remove, program),
		fmt.Sprintf(allow, program, "UDP", netkit.MDNSPort, "localsubnet"),
	}
	for _, port := range []uint16{port, netkit.PhonePort} { // the removed rules also admitted phones
		commands = append(commands, fmt.Sprintf(allow, program, "TCP", port, "localsubnet"))
		for _, subnet := range vpns {
			commands = append(commands, fmt.Sprintf(allow, program, "TCP", port, subnet))
		}
	}

	// PowerShell 5.1 has no &&, and pastes lines in reverse order if they end in LF alone.
	return todo, strings.Join(commands, "\r\n")
}

// vpnSubnets returns the subnets from which VPN peers connect.
func vpnSubnets() (subnets []netip.Prefix) {
	for _, p := range discovery.VPNAddresses() {
		if !p.IsSingleIP() {
			subnets = append(subnets, p.Masked())
		}
	}
	return subnets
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
