// Package config resolves the relay's settings from flags, the environment and
// settings.json.
package config

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"hearth/internal/connect/localuser"
	"hearth/relay/admin"
)

// MaxNameBytes limits the relay name, so that it fits in a 63-byte DNS label together
// with a conflict suffix.
const MaxNameBytes = 48

// Override is an optional value from a flag or the environment.
type Override[T any] struct {
	Value  *T
	Origin admin.Origin
}

// Overrides holds the data folder and the settings from flags and the environment.
type Overrides struct {
	Name       Override[string]
	Listen     Override[ListenAddr]
	port       Override[int] // not combined with a listen address
	open       Override[bool]
	share      Override[bool]
	tlsCert    string
	tlsKey     string
	interfaces Override[[]string]
	advertise  Override[[]string]
	extra      Override[string]
	hosts      Override[[]string]
	level      Override[slog.Level]
	Folder     admin.Value[string]
}

// ForFolder returns Overrides that select only the data folder.
func ForFolder(folder string) Overrides {
	return Overrides{Folder: admin.Value[string]{Value: folder, Origin: admin.OriginFlag}}
}

// OverridesNetwork reports whether the name or any network setting is overridden.
func (o Overrides) OverridesNetwork() bool {
	return o.Name.Value != nil || o.Listen.Value != nil || o.port.Value != nil ||
		o.share.Value != nil || o.tlsCert != "" || o.tlsKey != "" ||
		o.open.Value != nil || o.interfaces.Value != nil || o.advertise.Value != nil || o.extra.Value != nil || o.hosts.Value != nil
}

// Settings combines the overrides with the settings file.
type Settings struct {
	Overrides
	Saved File
}

// Load reads the settings file, applies the overrides and validates the result.
func Load(o Overrides) (Settings, error) {
	saved, err := ReadFile(o.Folder.Value)
	if err != nil {
		return Settings{}, err
	}
	s := Settings{o, saved}
	values := s.Values()
	for _, e := range table(&saved, o, &values, admin.Change{}) {
		if e.loadLabel == "" {
			continue
		}
		if err := e.checkValue(); err != nil {
			return Settings{}, s.invalidSetting(e.loadLabel, e.key, e.origin, err)
		}
	}
	if err := checkHosts(s.Hosts()); err != nil {
		return Settings{}, s.invalidSetting("hosts", "hosts", o.hosts.Origin, err)
	}
	if err := localuser.Validate(s.LocalUsers()); err != nil { // the file's own list is valid
		return Settings{}, fmt.Errorf("%s: %w", localUsersVariable, err)
	}
	if err := checkTLSFiles(s.TLSFiles()); err != nil {
		return Settings{}, err
	}
	if err := s.checkBuckets(); err != nil {
		return Settings{}, err
	}
	return s, checkListenAddr(s.ListenAddr(), values.Open.Value || values.Share.Value)
}

// Values returns every setting with its origin. A listen address fixes both the port and
// network access for the life of the process.
func (s Settings) Values() admin.Values {
	v := admin.Values{Folder: s.Folder, RequireKeys: s.RequireKeys()}
	for _, e := range table(&s.Saved, s.Overrides, &v, admin.Change{}) {
		e.resolve()
	}

	// Sharing promises that keys are required, so it overrides an open setting of lower
	// precedence.
	if v.Share.Value && v.Share.Fixed() && v.Open.Origin != admin.OriginFlag && v.Open.Origin != v.Share.Origin {
		v.Open = admin.Value[bool]{Origin: v.Share.Origin}
	}
	if p := s.Listen; p.Value != nil {
		v.Port = admin.Value[int]{Value: int(p.Value.Port), Origin: p.Origin}
		// On loopback, only an explicit --open admits the clients of a proxy.
		proxied := v.Open.Fixed() && len(s.Saved.TrustedProxies) > 0
		v.Open.Value = v.Open.Value && (!p.Value.IsLoopback() || proxied)
		if !v.Open.Fixed() {
			v.Open.Origin = p.Origin
		}
		if !v.Share.Fixed() {
			v.Share.Origin = p.Origin
		}
	}
	return v
}

// RequireKeys reports whether every client needs a key, even on loopback or an open relay.
func (s Settings) RequireKeys() bool { return s.Saved.RequireKeys != nil && *s.Saved.RequireKeys }

// ListenAddr returns the address to listen on.
func (s Settings) ListenAddr() ListenAddr {
	if p := s.Listen.Value; p != nil {
		return *p
	}
	return defaultListenAddr(s.Values())
}

// resolve returns the override, the saved value or the default, in that order.
func resolve[T any](o Override[T], saved *T, fallback T) admin.Value[T] {
	switch {
	case o.Value != nil:
		return admin.Value[T]{Value: *o.Value, Origin: o.Origin}
	case saved != nil:
		return admin.Value[T]{Value: *saved, Origin: admin.OriginFile}
	default:
		return admin.Value[T]{Value: fallback, Origin: admin.OriginDefault}
	}
}

// With validates a change and returns a copy with it applied. It does not write the file.
func (s Settings) With(change admin.Change) (Settings, error) {
	var err error
	values := s.Values()
	change.BackupEvery, change.BackupAt, err = completeSchedule(values.BackupEvery.Value, values.BackupAt.Value, change.BackupEvery, change.BackupAt)
	if err != nil {
		return s, err
	}

	entries := table(&s.Saved, s.Overrides, &values, change)
	entries = slices.DeleteFunc(entries, func(e entry) bool { return !e.changed })

	for _, e := range entries {
		if e.fixed {
			return s, overriddenError(e.label, e.origin)
		}
	}
	for _, e := range entries {
		if err := e.apply(); err != nil {
			return s, err
		}
	}
	if change.BackupRecipient != nil && s.OffsitePlan().Check() != nil {
		return s, errors.New("off-site backups must be encrypted: remove their bucket on the Backups screen or with hearth backup --forget before you turn encryption off")
	}
	return s, nil
}

func overriddenError(what string, origin admin.Origin) error {
	by := "a flag"
	if origin == admin.OriginEnvironment {
		by = "the environment"
	}
	return fmt.Errorf("the relay's %s is set by %s: restart without that override to change it here", what, by)
}

func checkName(name string) error {
	switch {
	case strings.TrimSpace(name) == "":
		return errors.New("the name must not be empty")
	case len(name) > MaxNameBytes:
		return fmt.Errorf("the name is too long: the limit is %d bytes", MaxNameBytes)
	case !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl):
		return errors.New("the name contains non-printable characters")
	}
	return nil
}

func checkPort(port int) error {
	if port < 0 || port > 65535 {
		return errors.New("the port must be between 1 and 65535, or 0 for any free port")
	}
	return nil
}

func checkTheme(theme admin.Theme) error {
	switch theme {
	case admin.ThemeSystem, admin.ThemeLight, admin.ThemeDark:
		return nil
	default:
		return fmt.Errorf("the theme must be %q, %q or %q", admin.ThemeSystem, admin.ThemeLight, admin.ThemeDark)
	}
}

// defaultName returns the host name without its domain.
func defaultName() string {
	host, err := os.Hostname()
	host, _, _ = strings.Cut(host, ".")
	if err != nil || host == "" || checkName(host) != nil {
		return "Hearth"
	}
	return host
}
