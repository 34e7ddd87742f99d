package server

import (
	"bufio"
	"cmp"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"strings"

	"hearth/app/internal/config"
	"hearth/discovery"
	"hearth/internal/connect/netkit"
)

// allowHint accompanies a command that opens the firewall.
const allowHint = "If a device cannot connect, open Hearth's ports in the firewall."

// windowsHint is enough as long as Windows still prompts.
const windowsHint = "Set the network to “private” in Windows Settings and allow Hearth when prompted."

// Inbound describes the connections that this computer's firewall must admit.
type Inbound struct {
	Program   string // the path of the program that listens; "" for this program
	RelayPort uint16
	Phones    config.ListenAddr
	Subnets   []netip.Prefix // of the LAN; those of VPNs are added
}

// FirewallRule returns instructions and an optional shell command that admit the connections.
// Both are empty if no firewall is found.
func (in Inbound) FirewallRule() (todo, command string) {
	f, ok := detectFirewall(runtime.GOOS, os.DirFS("/"))
	if !ok {
		return "", ""
	}
	return f.admit(in)
}

// inboundPort is a port that a firewall rule opens.
type inboundPort struct {
	protocol string // "tcp" or "udp"
	number   uint16
}

// ports returns the ports that every firewall opens. It omits port 0, which changes at each start.
func (in Inbound) ports() []inboundPort {
	ports := []inboundPort{{"tcp", in.RelayPort}}
	if !in.Phones.IsLoopback() {
		ports = append(ports, inboundPort{"tcp", in.Phones.Port})
	}
	ports = append(ports, inboundPort{"udp", netkit.MDNSPort})
	return slices.DeleteFunc(ports, func(p inboundPort) bool { return p.number == 0 })
}

// portList names the ports for a firewall that Hearth does not know.
func (in Inbound) portList() string {
	var names []string
	for _, port := range in.ports() {
		names = append(names, fmt.Sprintf("%s port %d", strings.ToUpper(port.protocol), port.number))
	}
	return strings.Join(names, ", ")
}

// firewall describes how to detect and configure a host firewall.
type firewall struct {
	name string
	// active reports whether the firewall is enabled, based on system files. It is nil
	// for built-in firewalls whose state cannot be read.
	active func(root fs.FS) bool
	// rule returns instructions and an optional shell command that admit the connections.
	rule func(Inbound) (todo, command string)
}

// admit returns the firewall's rule for the LAN and the VPNs. Without a network, it has no command.
func (f firewall) admit(in Inbound) (todo, command string) {
	in.Subnets = slices.Concat(in.Subnets, vpnSubnets())
	if len(in.Subnets) == 0 {
		return allowHint, ""
	}
	return f.rule(in)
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
		rule: func(in Inbound) (todo, command string) {
			self, _ := os.Executable() // empty after an error
			program := cmp.Or(in.Program, self)
			if program == "" {
				return windowsHint, ""
			}
			return windowsRule(program, in.ports(), vpnSubnets())
		},
	}},
	"darwin": {{
		name: "the macOS firewall",
		rule: func(Inbound) (todo, command string) {
			return "Open System Settings. Under Network > Firewall > Options, allow incoming connections for Hearth. Under Privacy & Security > Local Network, turn on Hearth.", ""
		},
	}},
}

func ufwRule(in Inbound) (todo, command string) {
	var commands []string
	for _, subnet := range in.Subnets {
		const allow = "sudo ufw allow from %s to any port %d proto %s"
		for _, port := range in.ports() {
			commands = append(commands, fmt.Sprintf(allow, subnet, port.number, port.protocol))
		}
	}
	return allowHint, strings.Join(commands, " && ")
}

func firewalldRule(in Inbound) (todo, command string) {
	var rules []string
	for _, subnet := range in.Subnets {
		family := "ipv6"
		if subnet.Addr().Is4() {
			family = "ipv4"
		}
		const allow = "--add-rich-rule='rule family=%s source address=%s port port=%d protocol=%s accept'"
		for _, port := range in.ports() {
			rules = append(rules, fmt.Sprintf(allow, family, subnet, port.number, port.protocol))
		}
	}
	return allowHint, "sudo firewall-cmd --permanent " + strings.Join(rules, " ") + " && sudo firewall-cmd --reload"
}

func nftablesRule(in Inbound) (todo, command string) {
	var rules []string
	for _, subnet := range in.Subnets {
		family := "ip6"
		if subnet.Addr().Is4() {
			family = "ip"
		}
		const allow = "%s saddr %s %s dport %d accept"
		for _, port := range in.ports() {
			rules = append(rules, fmt.Sprintf(allow, family, subnet, port.protocol, port.number))
		}
	}
	return "Add “" + strings.Join(rules, "; ") + "” to the input chain in /etc/nftables.conf, then reload it.", "sudo nft -f /etc/nftables.conf"
}

// windowsRule replaces the program's inbound rules. A dismissed prompt leaves block rules,
// which override allow rules and suppress further prompts.
func windowsRule(program string, ports []inboundPort, vpns []netip.Prefix) (todo, command string) {
	shell := "Command Prompt or PowerShell"
	if strings.ContainsAny(program, "$`“”„") { // special within PowerShell's double quotes
		shell = "Command Prompt"
	}
	todo = windowsHint + " If Windows does not ask, open " + shell + " as administrator. The first command removes the rules that block Hearth, if there are any."

	const (
		remove = `netsh advfirewall firewall delete rule name=all dir=in program="%s"`
		allow  = `netsh advfirewall firewall add rule name=Hearth dir=in action=allow program="%s" protocol=%s localport=%d remoteip=%s profile=private`
	)
	commands := []string{fmt.Sprintf(remove, program)}
	for _, port := range ports {
		protocol := strings.ToUpper(port.protocol)
		commands = append(commands, fmt.Sprintf(allow, program, protocol, port.number, "localsubnet"))
		if port.protocol == "udp" { // mDNS stays on the LAN
			continue
		}
		for _, subnet := range vpns {
			commands = append(commands, fmt.Sprintf(allow, program, protocol, port.number, subnet))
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
