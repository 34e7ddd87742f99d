package main

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"hearth/relay/console"
)

// maxNameBytes limits the relay name, so that it fits in a 63-byte DNS label together
// with a conflict suffix.
const maxNameBytes = 48

// override is an optional value from a flag or the environment.
type override[T any] struct {
	value  *T
	origin console.Origin
}

// overrides holds the data folder and the settings from flags and the environment.
type overrides struct {
	name       override[string]
	listen     override[listenAddr]
	port       override[int] // not combined with a listen address
	open       override[bool]
	interfaces override[[]string]
	advertise  override[[]string]
	level      override[slog.Level]
	folder     console.Value[string]
}

// settings combines the overrides with the settings file.
type settings struct {
	overrides
	saved file_
}

// load reads the settings file, applies the overrides and validates the result.
func load(o overrides) (settings, error) {
	saved, err := readFile(o.folder.Value)
	if err != nil {
		return settings{}, err
	}
	s := settings{o, saved}
	values := s.values()
	if err := checkName(values.Name.Value); err != nil {
		return settings{}, invalidSetting("relay name", values.Name.Origin, o.folder.Value, err)
	}
	if err := checkInterfaces(values.Interfaces.Value); err != nil {
		return settings{}, invalidSetting("interfaces", values.Interfaces.Origin, o.folder.Value, err)
	}
	if err := checkAdvertised(values.Advertise.Value); err != nil {
		return settings{}, invalidSetting("advertised addresses", values.Advertise.Origin, o.folder.Value, err)
	}
	if err := s.backupPlan().Check(); err != nil {
		return settings{}, invalidSetting("backup settings", console.OriginFile, o.folder.Value, err)
	}
	if err := s.saved.Automations.check(); err != nil {
		return settings{}, invalidSetting("automation settings", console.OriginFile, o.folder.Value, err)
	}
	return s, checkListenAddr(s.listenAddr(), values.Open.Value)
}

// values returns every setting with its origin. A listen address fixes both the port and
// network access for the life of the process.
func (s settings) values() console.Values {
	v := console.Values{
		Name:   resolve(s.name, s.saved.Name, defaultName()),
		Port:   resolve(s.port, s.saved.Port, defaultPort),
		Open:   resolve(s.open, s.saved.Open, false),
		Folder: s.folder,

		Interfaces: resolve(s.interfaces, s.saved.Interfaces, nil),
		Advertise:  resolve(s.advertise, s.saved.Advertise, nil),
		Untold:     resolve(override[[]console.Happening]{}, s.saved.MutedEvents, nil),

		RunValues:    s.saved.Automations.runValues(),
		BackupValues: s.backupValues(),
		Desktop: console.Desktop{
			Tray:     resolve(override[bool]{}, s.saved.Tray, false),
			Theme:    resolve(override[console.Theme]{}, s.saved.Theme, console.ThemeSystem),
			LogLevel: resolve(s.level, s.saved.LogLevel, slog.LevelInfo),
		},
	}
	if p := s.overrides.listen; p.value != nil {
		v.Port = console.Value[int]{Value: int(p.value.port), Origin: p.origin}
		v.Open.Value = v.Open.Value && !p.value.isLoopback()
		if !v.Open.Fixed() {
			v.Open.Origin = p.origin
		}
	}
	return v
}

// listenAddr returns the address to listen on.
func (s settings) listenAddr() listenAddr {
	if p := s.overrides.listen.value; p != nil {
		return *p
	}
	return defaultListenAddr(s.values())
}

// resolve returns the override, the saved value or the default, in that order.
func resolve[T any](o override[T], saved *T, fallback T) console.Value[T] {
	switch {
	case o.value != nil:
		return console.Value[T]{Value: *o.value, Origin: o.origin}
	case saved != nil:
		return console.Value[T]{Value: *saved, Origin: console.OriginFile}
	default:
		return console.Value[T]{Value: fallback, Origin: console.OriginDefault}
	}
}

// with validates a change and returns a copy with it applied. It does not write the file.
func (s settings) with(change console.Change) (settings, error) {
	v := s.values()
	switch {
	case change.Name != nil && v.Name.Fixed():
		return s, overriddenError("name", v.Name.Origin)
	case change.Port != nil && v.Port.Fixed():
		return s, overriddenError("port", v.Port.Origin)
	case change.Open != nil && v.Open.Fixed():
		return s, overriddenError("network access", v.Open.Origin)
	case change.Interfaces != nil && v.Interfaces.Fixed():
		return s, overriddenError("interface list", v.Interfaces.Origin)
	case change.Advertise != nil && v.Advertise.Fixed():
		return s, overriddenError("advertised address list", v.Advertise.Origin)
	case change.LogLevel != nil && v.LogLevel.Fixed():
		return s, overriddenError("log level", v.LogLevel.Origin)
	}
	if change.Name != nil {
		name := strings.TrimSpace(*change.Name)
		if err := checkName(name); err != nil {
			return s, err
		}
		s.saved.Name = &name
	}
	if change.Port != nil {
		if err := checkPort(*change.Port); err != nil {
			return s, err
		}
		s.saved.Port = new(*change.Port)
	}
	if change.Open != nil {
		s.saved.Open = new(*change.Open)
	}
	if change.Interfaces != nil {
		names := cleanList(*change.Interfaces)
		if err := checkInterfaces(names); err != nil {
			return s, err
		}
		s.saved.Interfaces = &names
	}
	if change.Advertise != nil {
		addrs := cleanList(*change.Advertise)
		if err := checkAdvertised(addrs); err != nil {
			return s, err
		}
		s.saved.Advertise = &addrs
	}
	if change.Untold != nil {
		if err := checkMutedEvents(*change.Untold); err != nil {
			return s, err
		}
		s.saved.MutedEvents = new(*change.Untold)
	}
	automations, err := s.saved.Automations.with(change.RunChange)
	if err != nil {
		return s, err
	}
	s.saved.Automations = automations
	backups, err := s.saved.backupSettings.with(change.BackupChange)
	if err != nil {
		return s, err
	}
	s.saved.backupSettings = backups
	if err := s.backupPlan().Check(); err != nil {
		return s, err
	}
	if change.Tray != nil {
		s.saved.Tray = new(*change.Tray)
	}
	if change.Theme != nil {
		if err := checkTheme(*change.Theme); err != nil {
			return s, err
		}
		s.saved.Theme = new(*change.Theme)
	}
	if change.LogLevel != nil {
		s.saved.LogLevel = new(*change.LogLevel)
	}
	return s, nil
}

func overriddenError(what string, origin console.Origin) error {
	by := "a flag"
	if origin == console.OriginEnvironment {
		by = "the environment"
	}
	return fmt.Errorf("the relay's %s is set by %s: restart without that override to change it here", what, by)
}

func checkName(name string) error {
	switch {
	case strings.TrimSpace(name) == "":
		return errors.New("the name must not be empty")
	case len(name) > maxNameBytes:
		return fmt.Errorf("the name is too long: the limit is %d bytes", maxNameBytes)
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

func checkTheme(theme console.Theme) error {
	switch theme {
	case console.ThemeSystem, console.ThemeLight, console.ThemeDark:
		return nil
	default:
		return fmt.Errorf("the theme must be %q, %q or %q", console.ThemeSystem, console.ThemeLight, console.ThemeDark)
	}
}

// defaultName derives the relay name from the host name.
func defaultName() string {
	host, err := os.Hostname()
	host, _, _ = strings.Cut(host, ".")
	name := "Hearth on " + host
	if err != nil || host == "" || checkName(name) != nil {
		return "Hearth"
	}
	return name
}
