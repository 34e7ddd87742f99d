package admin

import (
	"log/slog"
	"time"
)

// Theme is the window's color theme.
type Theme string

// Themes.
const (
	ThemeSystem Theme = "system" // follow the desktop
	ThemeLight  Theme = "light"
	ThemeDark   Theme = "dark"
)

// Desktop holds the desktop settings. They take effect immediately.
type Desktop struct {
	// Login starts the program at login.
	Login Value[bool]

	// Tray keeps the program running in the background when the window is closed.
	Tray Value[bool]

	Theme    Value[Theme]
	LogLevel Value[slog.Level] // minimum level to log
}

// DesktopChange updates Desktop. Nil fields are left unchanged.
type DesktopChange struct {
	Login    *bool
	Tray     *bool
	Theme    *Theme
	LogLevel *slog.Level
}

// LogLine is one line of the program's log.
type LogLine struct {
	Number uint64 // 1-based, counted since the program started
	Time   time.Time
	Level  slog.Level
	Text   string
}

// Origin is the source of a setting's value.
type Origin string

// Origins, highest precedence first.
const (
	OriginFlag        Origin = "flag"
	OriginEnvironment Origin = "environment"
	OriginFile        Origin = "file"
	OriginDefault     Origin = "default"
)

// Values holds all settings. Folder cannot be changed while the relay runs.
type Values struct {
	Name   Value[string] // the relay's name
	Port   Value[int]    // 0 lets the system pick one
	Open   Value[bool]   // accept network clients without keys
	Share  Value[bool]   // accept network clients with a key over TLS
	Folder Value[string] // the data folder

	// RequireKeys reports that every client needs a key, even if Open is set.
	RequireKeys bool

	// Interfaces lists the interfaces to announce on; a leading "!" excludes one. Empty
	// means every interface on a shared network.
	Interfaces Value[[]string]

	// Advertise lists addresses to announce instead of the computer's own.
	Advertise Value[[]string]

	// ExtraAddresses lists further addresses that the relay tells paired devices, such as a
	// forwarded port. They are HOST or HOST:PORT, separated by commas.
	ExtraAddresses Value[string]

	// MutedEvents lists the kinds of system events that are not published to _relay.
	MutedEvents Value[[]SystemEventKind]

	RunValues
	BackupValues
	Desktop
}

// Value is a setting's value with its origin. A value that comes from a flag
// or the environment cannot be changed in the window.
type Value[T any] struct {
	Value  T
	Origin Origin
}

// Fixed reports whether the value comes from a flag or the environment.
func (v Value[T]) Fixed() bool {
	return v.Origin == OriginFlag || v.Origin == OriginEnvironment
}

// Change updates Values. Nil fields are left unchanged.
type Change struct {
	Name  *string
	Port  *int
	Open  *bool
	Share *bool

	RequireKeys *bool

	Interfaces  *[]string
	Advertise   *[]string
	MutedEvents *[]SystemEventKind

	ExtraAddresses *string

	RunChange
	BackupChange
	DesktopChange
}
