package config

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"syscall"

	"hearth/app/internal/terminal"
	"hearth/relay/console"
	"hearth/relay/durable"
)

const (
	// FileName is the name of the settings file in the data folder.
	FileName = "settings.json"

	// maxFileBytes limits the settings file. A typical one has a few hundred bytes.
	maxFileBytes = 64 << 10
)

// File holds the contents of the settings file. Nil fields are absent. Unknown keys are
// preserved.
type File struct {
	Name     *string
	Port     *int
	Open     *bool
	Tray     *bool
	Theme    *console.Theme
	LogLevel *slog.Level

	Interfaces  *[]string
	Advertise   *[]string
	MutedEvents *[]console.Happening

	backupSettings

	// Advanced settings that can be set only in the file.
	Hosts          []string
	AllowedOrigins []string
	TrustedProxies []netip.Prefix
	Automations    *Automations

	unknown map[string]json.RawMessage
}

// ReadFile reads the settings file of a data folder. A missing file yields the zero File.
func ReadFile(folder string) (File, error) {
	path := filepath.Join(folder, FileName)
	var saved File
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) {
		return saved, nil // relay.Open reports an unusable folder
	}
	if err != nil {
		return saved, readError(err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxFileBytes+1))
	if err != nil {
		return saved, readError(err)
	}
	if len(data) > maxFileBytes {
		err = fmt.Errorf("it is larger than %d bytes", maxFileBytes)
	} else {
		saved, err = ParseFile(data)
	}
	if err != nil {
		return saved, terminal.WithHint(
			fmt.Errorf("invalid settings file %s: %w", path, err),
			"fix the file, or move it away to start with the defaults",
		)
	}
	return saved, nil
}

// readError adds a hint to an error from reading the settings file.
func readError(err error) error {
	hint := "move it away to start with the defaults"
	if errors.Is(err, fs.ErrPermission) {
		hint = "run Hearth as the user who owns the data, fix the permissions, or choose another data folder with --data"
	}
	return terminal.WithHint(fmt.Errorf("cannot read settings: %w", err), hint)
}

// byteOrderMark is written by some Windows editors. JSON parsers may ignore it (RFC 8259,
// section 8.1).
var byteOrderMark = []byte("\xef\xbb\xbf")

// ParseFile decodes the contents of a settings file.
func ParseFile(data []byte) (File, error) {
	var saved File
	if err := json.Unmarshal(bytes.TrimPrefix(data, byteOrderMark), &saved.unknown); err != nil {
		return File{}, err
	}
	for key, setting := range saved.fields() {
		value, ok := saved.unknown[key]
		if !ok {
			continue
		}
		if err := json.Unmarshal(value, setting); err != nil {
			return File{}, fmt.Errorf("key %q: %w", key, err)
		}
		delete(saved.unknown, key)
	}
	if saved.Port != nil {
		if err := checkPort(*saved.Port); err != nil {
			return File{}, fmt.Errorf("key %q: %w", "port", err)
		}
	}
	if saved.Theme != nil {
		if err := checkTheme(*saved.Theme); err != nil {
			return File{}, fmt.Errorf("key %q: %w", "theme", err)
		}
	}
	if saved.MutedEvents != nil {
		if err := checkMutedEvents(*saved.MutedEvents); err != nil {
			return File{}, fmt.Errorf("key %q: %w", "untold", err)
		}
	}
	return saved, nil
}

// Write atomically replaces the settings file of a data folder.
func (f File) Write(folder string) error {
	all := maps.Clone(f.unknown)
	if all == nil {
		all = make(map[string]json.RawMessage)
	}
	for key, setting := range f.fields() {
		value, err := marshalUnescaped(setting, "")
		if err != nil {
			return err
		}
		if !bytes.Equal(value, []byte("null\n")) {
			all[key] = value
		}
	}
	data, err := marshalUnescaped(all, "  ")
	if err != nil {
		return err
	}
	if err := durable.WriteFile(filepath.Join(folder, FileName), data); err != nil {
		return fmt.Errorf("cannot save settings: %w", err)
	}
	return nil
}

// marshalUnescaped encodes value with a trailing newline. It does not escape <, > and &,
// which are common in secrets; the file is never embedded in HTML.
func marshalUnescaped(value any, indent string) ([]byte, error) {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	e.SetIndent("", indent)
	err := e.Encode(value)
	return text.Bytes(), err
}

// fields maps each known key to a pointer to its field.
func (f *File) fields() map[string]any {
	return map[string]any{
		"name": &f.Name, "port": &f.Port, "open": &f.Open,
		"interfaces": &f.Interfaces, "advertise_addresses": &f.Advertise,
		"hosts": &f.Hosts, "allowed_origins": &f.AllowedOrigins, "trusted_proxies": &f.TrustedProxies,
		"automations":   &f.Automations,
		"backup_folder": &f.BackupFolder, "backup_every": &f.BackupEvery,
		"backup_keep": &f.BackupKeep, "backup_recipient": &f.BackupRecipient,
		"untold": &f.MutedEvents, "tray": &f.Tray, "theme": &f.Theme, "log_level": &f.LogLevel,
	}
}
