package server

import (
	"io/fs"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"hearth/app/internal/config"
)

// homeInbound has the default ports.
var homeInbound = Inbound{
	RelayPort: config.DefaultPort,
	Phones:    config.File{}.PhoneAddr(),
	Subnets:   []netip.Prefix{netip.MustParsePrefix("192.168.1.0/24"), netip.MustParsePrefix("fd00::/64")},
}

// The active firewall is detected from system files, and its rule names port and subnet.
func TestDetectFirewall(t *testing.T) {
	const ufw, nft = "etc/ufw/ufw.conf", "etc/systemd/system/sysinit.target.wants/nftables.service"
	for name, test := range map[string]struct {
		system string
		files  fstest.MapFS
		want   string
		rule   string
	}{
		"none":      {system: "linux"},
		"ufw":       {"linux", fstest.MapFS{ufw: {Data: []byte("# on or off\nENABLED=yes\n")}}, "ufw", "ufw allow from 192.168.1.0/24 to any port 2451 proto tcp"},
		"ufw off":   {"linux", fstest.MapFS{ufw: {Data: []byte("#ENABLED=yes\nENABLED=no\n")}}, "", ""},
		"firewalld": {"linux", fstest.MapFS{"sys/fs/cgroup/system.slice/firewalld.service/cgroup.procs": {}}, "firewalld", "family=ipv4 source address=192.168.1.0/24 port port=2451"},
		"nftables":  {"linux", fstest.MapFS{nft: {Mode: fs.ModeSymlink, Data: []byte("/lib/systemd/system/nftables.service")}}, "nftables", "ip6 saddr fd00::/64 tcp dport 2451 accept"},
		"ufw on nftables": {
			"linux", fstest.MapFS{nft: {}, ufw: {Data: []byte("ENABLED=yes")}}, "ufw", "ufw allow from fd00::/64 to any port 5353 proto udp",
		},
		"windows": {"windows", nil, "the Windows firewall", "localport=2451 remoteip=localsubnet"},
		"macOS":   {"darwin", nil, "the macOS firewall", "Local Network"},
		"other":   {system: "plan9"},
	} {
		f, ok := detectFirewall(test.system, test.files)
		if ok != (test.want != "") || f.name != test.want {
			t.Errorf("%s: unexpected firewall %q", name, f.name)
			continue
		}
		if !ok {
			continue
		}
		todo, command := f.admit(homeInbound)
		if !strings.Contains(todo+"\n"+command, test.rule) {
			t.Errorf("%s: unexpected rule %q, %q", name, todo, command)
		}
	}
}

// Every firewall with a command opens the configured ports, and no others.
func TestRulesFollowSettings(t *testing.T) {
	opened := regexp.MustCompile(`port[ =](\d+)`)
	for _, test := range []struct {
		phones config.ListenAddr
		want   []string
	}{
		{config.File{}.PhoneAddr(), []string{"2452", "5353", "7000"}},
		{config.ListenAddr{Port: 8000}, []string{"5353", "7000", "8000"}},
		{config.ListenAddr{Port: 0}, []string{"5353", "7000"}},
		{config.ListenAddr{Addr: config.Loopback, Port: 8000}, []string{"5353", "7000"}},
	} {
		in := Inbound{RelayPort: 7000, Phones: test.phones, Subnets: homeInbound.Subnets}
		for _, f := range slices.Concat(firewalls["linux"], firewalls["windows"]) {
			todo, command := f.admit(in)
			var got []string
			for _, match := range opened.FindAllStringSubmatch(todo+command, -1) {
				got = append(got, match[1])
			}

			slices.Sort(got)
			if !slices.Equal(slices.Compact(got), test.want) {
				t.Errorf("%s with phones at %v: got %q and %q, want the ports %v", f.name, test.phones, todo, command, test.want)
			}
		}
	}
}

// "hearth phones add" runs in hearth.exe, while hearth-desktop.exe serves the phones.
func TestWindowsRuleNamesListeningProgram(t *testing.T) {
	in := homeInbound
	in.Program = `C:\Hearth\hearth-desktop.exe`
	if _, command := firewalls["windows"][0].admit(in); !strings.Contains(command, `program="`+in.Program+`"`) {
		t.Errorf("got %s", command)
	}
}

func TestWindowsRule(t *testing.T) {
	todo, command := windowsRule(`C:\Program Files (x86)\Hearth\hearth.exe`, homeInbound.ports(), []netip.Prefix{netip.MustParsePrefix("100.64.0.0/10")})
	const program = `program="C:\Program Files (x86)\Hearth\hearth.exe"`
	want := "netsh advfirewall firewall delete rule name=all dir=in " + program + "\r\n" +
		"netsh advfirewall firewall add rule name=Hearth dir=in action=allow " + program + " protocol=TCP localport=2451 remoteip=localsubnet profile=private\r\n" +
		"netsh advfirewall firewall add rule name=Hearth dir=in action=allow " + program + " protocol=TCP localport=2451 remoteip=100.64.0.0/10 profile=private\r\n" +
		"netsh advfirewall firewall add rule name=Hearth dir=in action=allow " + program + " protocol=TCP localport=2452 remoteip=localsubnet profile=private\r\n" +
		"netsh advfirewall firewall add rule name=Hearth dir=in action=allow " + program + " protocol=TCP localport=2452 remoteip=100.64.0.0/10 profile=private\r\n" +
		"netsh advfirewall firewall add rule name=Hearth dir=in action=allow " + program + " protocol=UDP localport=5353 remoteip=localsubnet profile=private"
	if command != want || !strings.Contains(todo, "Command Prompt or PowerShell") {
		t.Errorf("got %q and\n%s\nwant\n%s", todo, command, want)
	}

	if todo, _ := windowsRule(`C:\Users\a$b\hearth.exe`, homeInbound.ports(), nil); strings.Contains(todo, "PowerShell") {
		t.Errorf("PowerShell would expand the path: %q", todo)
	}
}

func TestUnknownFirewallListsPorts(t *testing.T) {
	check := firewallCheck("plan9", Inbound{RelayPort: 2460}, nil, time.Now())
	if !strings.Contains(check.Advice, "TCP port 2460, UDP port 5353") {
		t.Errorf("got %q", check.Advice)
	}
}
