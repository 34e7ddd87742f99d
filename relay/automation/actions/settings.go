package actions

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"hearth/relay/automation/rules"
)

// Settings lists the resources that the owner allows rules to use. Rules cannot change
// it.
type Settings struct {
	// Webhooks lists the private or local host:port pairs that webhooks may reach, such
	// as "192.168.1.5:8080" or "nas.local:443". The relay's own address is not exempt.
	Webhooks []string `json:"webhooks,omitempty"`

	// Certificates maps a webhook's host:port to what is trusted for it instead of the
	// system's CAs: the SHA-256 fingerprint of its certificate, or the absolute path of a
	// PEM file with CA certificates.
	Certificates map[string]string `json:"certificates,omitempty"`

	// Programs lists the programs that the exec action may run, by name.
	Programs map[string]Program `json:"programs,omitempty"`

	// Secrets holds named values that rules can send. They are redacted from all output.
	Secrets map[string]string `json:"secrets,omitempty"`

	// Channels lists the push destinations of the notify action, by name.
	Channels map[string]Channel `json:"channels,omitempty"`
}

// Program is a program that rules may run. Rules add arguments and environment variables,
// so it should be safe with any.
type Program struct {
	Path string   `json:"path"`           // absolute
	Args []string `json:"args,omitempty"` // placed before the rule's arguments
}

// minSecretLen is in bytes. Shorter secrets would occur by chance in other text and be
// redacted there.
const minSecretLen = 4

// Check validates the settings.
func (s Settings) Check() error {
	certified := slices.Sorted(maps.Keys(s.Certificates))
	for _, target := range certified {
		if _, ok := parseFingerprint(s.Certificates[target]); !ok && !filepath.IsAbs(s.Certificates[target]) {
			return fmt.Errorf("certificate for %.100q must be a SHA-256 fingerprint of 64 hex digits, or the absolute path of a CA file", target)
		}
	}
	for _, target := range slices.Concat(s.Webhooks, certified) {
		if !validTarget(target) {
			return fmt.Errorf("invalid webhook target %.100q: use host:port, such as 192.168.1.5:8080", target)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Programs)) {
		if name == "" {
			return errors.New("program name must not be empty")
		}
		if err := s.Programs[name].check(); err != nil {
			return fmt.Errorf("program %.100q: %w", name, err)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Secrets)) {
		secret := s.Secrets[name]
		switch {
		case name == "":
			return errors.New("secret name must not be empty")
		case len(secret) < minSecretLen:
			return fmt.Errorf("secret %.100q must be at least %d bytes", name, minSecretLen)
		case !utf8.ValidString(secret) || strings.ContainsRune(secret, 0):
			return fmt.Errorf("secret %.100q must be UTF-8 text without NUL", name)
		}
	}
	return s.checkChannels()
}

func (s Settings) checkChannels() error {
	if len(s.Channels) > maxChannels {
		return fmt.Errorf("too many channels: the limit is %d", maxChannels)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Channels)) {
		if name == "" || len(name) > maxChannelName || name != oneLine(name, maxChannelName) || strings.Contains(name, rules.ExpressionStart) {
			return fmt.Errorf("invalid channel name %.100q: use 1 to %d bytes of plain text, such as phone", name, maxChannelName)
		}
		if err := s.Channels[name].Check(); err != nil {
			return fmt.Errorf("channel %q: %w", name, err)
		}
	}
	return nil
}

// validTarget reports whether target has the form host:port.
func validTarget(target string) bool {
	host, port, err := net.SplitHostPort(target)
	n, portErr := strconv.ParseUint(port, 10, 16)
	return err == nil && host != "" && portErr == nil && n != 0
}

func (p Program) check() error {
	switch {
	case !filepath.IsAbs(p.Path):
		return fmt.Errorf("%.200q is not an absolute path", p.Path)
	case slices.ContainsFunc(append([]string{p.Path}, p.Args...), func(s string) bool { return strings.ContainsRune(s, 0) }):
		return errors.New("path and arguments must not contain NUL")
	case runtime.GOOS == "windows" && slices.Contains([]string{".bat", ".cmd"}, strings.ToLower(filepath.Ext(p.Path))):
		return errors.New("batch files are not allowed, because the shell could run their arguments as commands; use an executable")
	}
	return nil
}

// allows reports whether Webhooks lists the host and port.
func (s Settings) allows(host, port string) bool {
	return slices.ContainsFunc(s.Webhooks, func(target string) bool { return matchesTarget(target, host, port) })
}

// matchesTarget reports whether a host:port from the settings names the host and port.
func matchesTarget(target, host, port string) bool {
	h, p, err := net.SplitHostPort(target)
	return err == nil && p == port && canonicalHost(h) == canonicalHost(host)
}

// canonicalHost normalizes a host for comparison.
func canonicalHost(host string) string {
	if addr, err := netip.ParseAddr(host); err == nil {
		return addr.Unmap().String()
	}
	return strings.ToLower(strings.TrimSuffix(host, "."))
}
