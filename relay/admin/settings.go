package admin

import (
	"context"
	"log/slog"
	"slices"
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
	Login Value[bool] `json:"login"`

	// Tray keeps the program running in the background when the window is closed.
	Tray Value[bool] `json:"tray"`

	Theme    Value[Theme]      `json:"theme"`
	LogLevel Value[slog.Level] `json:"log_level"` // minimum level to log
}

// DesktopChange updates Desktop. Nil fields are left unchanged.
type DesktopChange struct {
	Login    *bool       `json:"login,omitempty"`
	Tray     *bool       `json:"tray,omitempty"`
	Theme    *Theme      `json:"theme,omitempty"`
	LogLevel *slog.Level `json:"log_level,omitempty"`
}

// LogLine is one line of the program's log.
type LogLine struct {
	Number uint64     `json:"number"` // 1-based, counted since the program started
	Time   time.Time  `json:"time"`
	Level  slog.Level `json:"level"`
	Text   string     `json:"text"`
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
	Name   Value[string] `json:"name"`           // the relay's name
	Port   Value[int]    `json:"port"`           // 0 lets the system pick one
	Open   Value[bool]   `json:"open"`           // accept network clients without keys
	Share  Value[bool]   `json:"share,omitzero"` // accept network clients with a key over TLS
	Folder Value[string] `json:"folder"`         // the data folder

	// RequireKeys reports that every client needs a key, even if Open is set.
	RequireKeys bool `json:"require_keys,omitzero"`

	// Interfaces lists the interfaces to announce on; a leading "!" excludes one. Empty
	// means every interface on a shared network.
	Interfaces Value[[]string] `json:"interfaces"`

	// Advertise lists addresses to announce instead of the computer's own.
	Advertise Value[[]string] `json:"advertise"`

	// ExtraAddresses lists further addresses that the relay tells paired devices, such as a
	// forwarded port. They are HOST or HOST:PORT, separated by commas.
	ExtraAddresses Value[string] `json:"extra_addresses,omitzero"`

	// MutedEvents lists the kinds of system events that are not published to _relay.
	MutedEvents Value[[]SystemEventKind] `json:"untold"`

	RunValues
	BackupValues
	Desktop
}

// Value is a setting's value with its origin. A value that comes from a flag
// or the environment cannot be changed in the window.
type Value[T any] struct {
	Value  T      `json:"value"`
	Origin Origin `json:"origin"`
}

// Fixed reports whether the value comes from a flag or the environment.
func (v Value[T]) Fixed() bool {
	return v.Origin == OriginFlag || v.Origin == OriginEnvironment
}

// Change updates Values. Nil fields are left unchanged.
type Change struct {
	Name  *string `json:"name,omitempty"`
	Port  *int    `json:"port,omitempty"`
	Open  *bool   `json:"open,omitempty"`
	Share *bool   `json:"share,omitempty"`

	RequireKeys *bool `json:"require_keys,omitempty"`

	Interfaces  *[]string          `json:"interfaces,omitempty"`
	Advertise   *[]string          `json:"advertise,omitempty"`
	MutedEvents *[]SystemEventKind `json:"untold,omitempty"`

	ExtraAddresses *string `json:"extra_addresses,omitempty"`

	RunChange
	BackupChange
	DesktopChange
}

var getSettings = declareQuery(Route{Pattern: "GET /settings"}, Owner.Settings)

// Settings implements [Owner].
func (c Client) Settings(ctx context.Context) (Values, error) {
	return getSettings.call(ctx, c, none{})
}

var changeSettings = declare(Route{Pattern: "POST /change", Code: codeChangeRefused}, Owner.Change)

// Change implements [Owner].
func (c Client) Change(ctx context.Context, change Change) (string, error) {
	return changeSettings.call(ctx, c, change)
}

var getLog = declareQuery(Route{Pattern: "GET /log"}, func(o Owner, ctx context.Context) ([]LogLine, error) {
	lines, err := o.Log(ctx)
	return newestLines(lines), err
})

// Log implements [Owner].
func (c Client) Log(ctx context.Context) ([]LogLine, error) {
	return getLog.call(ctx, c, none{})
}

// maxLog limits the log text in a response, in bytes. It is ten times what the window
// shows, and stays below the client's limit after JSON escaping.
const maxLog = 2 << 20

// newestLines returns the newest lines that fit in maxLog.
func newestLines(lines []LogLine) []LogLine {
	size := 0
	for i, line := range slices.Backward(lines) {
		size += len(line.Text)
		if size > maxLog {
			return lines[i+1:]
		}
	}
	return lines
}
