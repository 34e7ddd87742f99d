package config

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"reflect"
	"strings"
	"time"

	"hearth/internal/base/input"
	"hearth/internal/connect/netkit"
	"hearth/relay/admin"
)

// ParseFile decodes the contents of a settings file. Errors give the line and the key.
func ParseFile(data []byte) (File, error) {
	var f File
	text, err := input.Text(data)
	if err != nil {
		return File{}, err
	}
	if err := input.CheckJSON(text); err != nil {
		return File{}, err
	}
	if json.Unmarshal(text, &f.members) != nil {
		return File{}, fmt.Errorf(`it must be a JSON object, such as {"port": %d}`, DefaultPort)
	}
	keys, lines := keyLines(text)
	f.lines = lines
	fields := f.fields()
	for _, key := range keys {
		if fields[key] == nil {
			f.unknown = append(f.unknown, key)
			continue
		}
		location := f.location(key)
		warnings, err := f.decode(key)
		if err != nil {
			return File{}, fmt.Errorf("%s: %w", location, err)
		}
		if at := lines[key]; len(at) > 1 {
			warnings = append(warnings, fmt.Sprintf("replaces the same key on line %d", at[0]))
		}
		for _, warning := range warnings {
			f.warnings = append(f.warnings, location+": "+warning)
		}
	}

	f.dropUnusableAt("backup_at", &f.BackupAt, f.BackupEvery)
	f.dropUnusableAt("offsite_at", &f.OffsiteAt, f.OffsiteEvery)
	return f, nil
}

// location names a key of a parsed file and the line of its effective value.
func (f *File) location(key string) string {
	at := f.lines[key]
	return fmt.Sprintf("line %d: key %q", at[len(at)-1], key)
}

// keyLines returns the distinct keys of a valid JSON object and the lines on which they occur.
func keyLines(object []byte) (keys []string, lines map[string][]int) {
	lines = make(map[string][]int)
	d := json.NewDecoder(bytes.NewReader(object))
	for _, err := d.Token(); err == nil && d.More(); err = d.Decode(new(json.RawMessage)) {
		token, _ := d.Token() // the object is valid
		key, _ := token.(string)
		if lines[key] == nil {
			keys = append(keys, key)
		}
		lines[key] = append(lines[key], input.Line(object, d.InputOffset()))
	}
	return keys, lines
}

// decode sets the field of a known key from f.members and checks it, unless its entry
// in the table leaves that to [Load].
func (f *File) decode(key string) (warnings []string, err error) {
	value := f.members[key]
	if string(value) == "null" {
		return nil, nil
	}
	var text string
	_ = json.Unmarshal(value, &text) // other types leave text empty, which is invalid below

	switch key {
	case "log_level":
		f.LogLevel, err = parseLogLevel(text)
		return nil, err
	case "backup_every", "offsite_every":
		every, err := input.Duration(text)
		if err != nil {
			return nil, err
		}
		*f.fields()[key].(**time.Duration) = &every
		if warning := intervalWarning(text, strings.Replace(key, "every", "at", 1)); warning != "" {
			warnings = append(warnings, warning)
		}
		return warnings, checkBackupEvery(every)
	case "offsite_limit":
		f.OffsiteLimit = new(Rate)
		value = bytes.Trim(value, `"`)
		if warning := input.SizeWarning(string(value)); warning != "" {
			warnings = append(warnings, warning)
		}
		return warnings, f.OffsiteLimit.UnmarshalText(value)
	case "phone_listen":
		f.PhoneListen = new(ListenAddr)
		if f.PhoneListen.UnmarshalText([]byte(text)) != nil { // its example is the relay's address
			return nil, fmt.Errorf(`must be an IP address of this computer and a port, such as "0.0.0.0:%d"`, netkit.PhonePort)
		}
		return nil, nil
	case "quotas":
		f.Quotas, warnings, err = parseQuotas(value)
		return warnings, err
	case "trusted_proxies":
		var list []string
		if err := unmarshal(value, &list); err != nil {
			return nil, err
		}
		f.TrustedProxies, err = parseProxies(list)
		return unmatchable(list), err
	}

	field := f.fields()[key]
	if _, isNumber := field.(**int); isNumber {
		value = unquoteNumber(value)
	}
	if err := unmarshal(value, field); err != nil {
		return nil, err
	}
	switch key {
	case "hosts":
		f.Hosts = cleanList(f.Hosts)
		return unmatchable(f.Hosts), checkHosts(f.Hosts)
	case "allowed_origins":
		f.AllowedOrigins = cleanList(f.AllowedOrigins)
		return unmatchable(f.AllowedOrigins), checkOrigins(f.AllowedOrigins)
	case "local_users":
		f.LocalUsers = cleanUsers(f.LocalUsers)
		return checkUsers(f.LocalUsers)
	case "automations":
		return nil, f.Automations.Validate()
	case "offsite_keep":
		return nil, checkBackupKeep(*f.OffsiteKeep)
	case "offsite_keep_weekly":
		return nil, checkKeepWeekly(*f.OffsiteKeepWeekly)
	case "offsite_keep_monthly":
		return nil, checkKeepMonthly(*f.OffsiteKeepMonthly)
	case "offsite_at":
		*f.OffsiteAt = cleanAt(*f.OffsiteAt)
		return nil, checkBackupAt(*f.OffsiteAt)
	case "backup_folder":
		return expandPath(f.BackupFolder), nil
	case "tls_cert":
		return expandPath(f.TLSCert), nil
	case "tls_key":
		return expandPath(f.TLSKey), nil
	case "phone_tls_cert":
		return expandPath(f.PhoneTLSCert), nil
	case "phone_tls_key":
		return expandPath(f.PhoneTLSKey), nil
	}
	for _, e := range table(f, Overrides{}, new(admin.Values), admin.Change{}) {
		if e.key == key && e.loadLabel == "" {
			return nil, e.checkSaved()
		}
	}
	return nil, nil
}

// expandPath expands a path setting in place and warns if it is relative.
func expandPath(path *string) (warnings []string) {
	text := *path
	if expanded, err := input.Path(text); err == nil {
		*path = expanded
	}
	if text != "" && !filepath.IsAbs(*path) {
		return []string{fmt.Sprintf("%q depends on the working directory: use an absolute path", text)}
	}
	return nil
}

// unquoteNumber returns the number in a JSON string such as "2451", and any other value unchanged.
func unquoteNumber(value []byte) []byte {
	if number, ok := input.PlainNumber(strings.Trim(string(value), `"`)); ok && value[0] == '"' {
		return []byte(number)
	}
	return value
}

// unmarshal is [json.Unmarshal] with type errors in plain words. They never quote the
// value, which may be a secret.
func unmarshal(value []byte, into any) error {
	err := json.Unmarshal(value, into)
	mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err)
	if !ok {
		return err
	}
	want := "text in double quotes"
	switch kind := mismatch.Type.Kind(); {
	case kind == reflect.Bool:
		want = "true or false, without quotes"
	case kind >= reflect.Int && kind <= reflect.Uint64:
		want = "a whole number, such as 30"
	case kind == reflect.Slice:
		want = `a list, such as ["a", "b"]`
	case kind == reflect.Map || kind == reflect.Struct:
		want = `an object, such as {"name": …}`
	}
	if _, isList := into.(*[]string); isList && mismatch.Type.Kind() == reflect.String {
		return errors.New(`each entry must be text in double quotes, such as ["a", "1"]`)
	}
	return errors.New(strings.TrimSpace(mismatch.Field + " must be " + want))
}

// parseLogLevel parses the level names of package slog, and "warning".
func parseLogLevel(text string) (*slog.Level, error) {
	level := slog.LevelWarn
	text = strings.TrimSpace(text)
	if !strings.EqualFold(text, "warning") && level.UnmarshalText([]byte(text)) != nil {
		return nil, errors.New("must be debug, info, warn or error")
	}
	return &level, nil
}
