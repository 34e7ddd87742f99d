package config

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/netip"
	"path/filepath"
	"syscall"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/relay/admin"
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
	Share    *bool
	Tray     *bool
	Theme    *admin.Theme
	LogLevel *slog.Level

	Interfaces  *[]string
	Advertise   *[]string
	MutedEvents *[]admin.SystemEventKind

	ExtraAddresses *string

	BackupFolder      *string
	BackupEvery       *time.Duration
	BackupAt          *string
	BackupKeep        *int
	BackupKeepWeekly  *int
	BackupKeepMonthly *int
	BackupRecipient   *string
	BackupIncremental *bool

	BackupAcceptSameDisk *bool

	OffsiteBucket, OffsiteEndpoint, OffsiteRegion      *string
	OffsiteEvery                                       *time.Duration
	OffsiteAt                                          *string
	OffsiteKeep, OffsiteKeepWeekly, OffsiteKeepMonthly *int
	OffsiteLimit                                       *Rate

	// Advanced settings that the window does not show.
	Hosts          []string
	TLSCert        *string
	TLSKey         *string
	AllowedOrigins []string
	TrustedProxies []netip.Prefix
	RequireKeys    *bool
	LocalUsers     []string
	Quotas         map[string]uint64 // bytes by space
	Automations    *Automations

	PhoneListen               *ListenAddr
	PhoneTLSCert, PhoneTLSKey *string

	BlobStore, BlobStoreEndpoint, BlobStoreRegion *string // the relay reads these itself

	members  map[string]json.RawMessage // all keys, as written
	lines    map[string][]int           // the lines on which each key occurs
	unknown  []string                   // unrecognized keys
	warnings []string                   // probable mistakes, with their lines
}

// ReadFile reads the settings file of a data folder. A missing file yields the zero File.
func ReadFile(folder string) (File, error) {
	path := filepath.Join(folder, FileName)
	var saved File
	f, err := durable.Open(path)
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
		return saved, cause.WithHint(
			fmt.Errorf("invalid settings file %s: %w", path, err),
			"fix the file, or "+resetHint,
		)
	}
	return saved, nil
}

// resetHint is the last resort for an unusable settings file.
const resetHint = "move it away to start with the defaults, which have no scheduled backups, no recovery key and no require_keys"

// readError adds a hint to an error from reading the settings file.
func readError(err error) error {
	err = fmt.Errorf("cannot read settings: %w", err)
	if !cause.Has[*fs.PathError](err) {
		return err // the error for a dangling link has its own advice
	}
	hint := resetHint
	if errors.Is(err, fs.ErrPermission) {
		hint = "run Hearth as the user who owns the data, fix the permissions, or choose another data folder with --data"
	}
	return cause.WithHint(err, hint)
}

// fields maps each known key to a pointer to its field.
func (f *File) fields() map[string]any {
	fields := map[string]any{
		"hosts": &f.Hosts, "allowed_origins": &f.AllowedOrigins, "trusted_proxies": &f.TrustedProxies, "local_users": &f.LocalUsers,
		"tls_cert": &f.TLSCert, "tls_key": &f.TLSKey, "quotas": &f.Quotas, "automations": &f.Automations,
		"offsite_bucket": &f.OffsiteBucket, "offsite_endpoint": &f.OffsiteEndpoint, "offsite_region": &f.OffsiteRegion,
		"offsite_every": &f.OffsiteEvery, "offsite_keep": &f.OffsiteKeep, "offsite_limit": &f.OffsiteLimit,
		"offsite_at": &f.OffsiteAt, "offsite_keep_weekly": &f.OffsiteKeepWeekly, "offsite_keep_monthly": &f.OffsiteKeepMonthly,
		"phone_listen": &f.PhoneListen, "phone_tls_cert": &f.PhoneTLSCert, "phone_tls_key": &f.PhoneTLSKey,
		"blob_store": &f.BlobStore, "blob_store_endpoint": &f.BlobStoreEndpoint, "blob_store_region": &f.BlobStoreRegion,
	}
	for _, e := range table(f, Overrides{}, new(admin.Values), admin.Change{}) {
		if e.key != "" {
			fields[e.key] = e.field
		}
	}
	return fields
}
