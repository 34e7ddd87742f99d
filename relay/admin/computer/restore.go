package computer

import (
	"context"
	"errors"
	"slices"
	"time"

	"hearth/relay/admin"
)

// Restorer reads backups, and restores, repairs and erases the data in the window's data folder.
// Errors are user-facing.
type Restorer interface {
	BackupReader
	admin.DatabaseRepairer
	admin.Eraser

	// PreviewRestore verifies a backup and compares it with the current data. It changes
	// nothing, and a running relay keeps serving.
	PreviewRestore(ctx context.Context, r RestoreRequest, progress func(done, total uint64)) (RestorePreview, error)

	// Restore moves the current data aside and restores a backup. A running relay is
	// restarted even if the restore fails or is canceled, so [Link.LocalRelay] changes.
	Restore(ctx context.Context, r RestoreRequest, progress func(done, total uint64)) error

	// RestoreCommand returns the shell commands that restore a backup if the relay runs as
	// a service, which the window cannot restart. Otherwise it returns "".
	RestoreCommand(r RestoreRequest) (string, error)

	// LastRestore describes the latest restore, also one by "hearth restore". It returns
	// the zero value if there was none since DismissRestore.
	LastRestore() RestoreSummary

	// DismissRestore forgets the latest restore.
	DismissRestore() error
}

// ErrRecoveryFileNeeded reports that a request for an encrypted backup has no recovery file.
var ErrRecoveryFileNeeded = errors.New("this backup is encrypted: choose its recovery file")

// RestoreRequest holds the paths of the files to restore from.
type RestoreRequest struct {
	File         string // a backup, a backup folder or a before-restore folder; empty for the places that the recovery file names
	RecoveryFile string // an age identity file; empty for an unencrypted backup

	// Bucket, if it has a URL, replaces File. The URL selects the newest backup under a prefix,
	// or ends with the name of one. Without a key, a stored one is used.
	Bucket admin.Bucket
}

// RestoreSummary describes the effects of a restore that need the owner's attention.
type RestoreSummary struct {
	Made     time.Time `json:"made"`            // time of the backup
	Restored time.Time `json:"restored"`        // zero in a preview
	Aside    string    `json:"aside,omitempty"` // folder with the replaced data, if any

	// OnlySettingsAside reports that Aside holds nothing but the earlier settings.json.
	OnlySettingsAside bool `json:"only_settings_aside,omitempty"`

	// NotShared reports that the restored relay has active keys, but settings that admit no device.
	// A backup does not hold the flag --share.
	NotShared bool `json:"not_shared,omitempty"`

	// ChangedCA reports that the relay has kept its identity, but got another CA from the backup.
	ChangedCA bool `json:"changed_ca,omitempty"`

	// NewRelay reports that the data folder had no data, or the data of another relay.
	NewRelay bool `json:"new_relay,omitempty"`

	NeedsTakeover   bool     `json:"needs_takeover,omitempty"`   // the settings name storage that another data folder may own
	LacksSecrets    bool     `json:"lacks_secrets,omitempty"`    // the settings are from an unencrypted backup
	UnreadyChannels []string `json:"unready_channels,omitempty"` // names of channels that cannot send

	// DamagedFile reports damaged blobs in the backup's file, whose checksum then confirms nothing.
	DamagedFile bool `json:"damaged_file,omitempty"`

	// DamagedPacks counts the copies of packs that were found missing or corrupt.
	DamagedPacks int `json:"damaged_packs,omitzero"`

	Newer NewerBackups `json:"newer,omitzero"` // in the same place

	// Affected counts the streams that lose entries, except for system events.
	Affected int `json:"affected"`

	Ahead []string `json:"ahead,omitempty"` // names of devices that have fetched some of those entries

	PairAgain     bool     `json:"pair_again"`               // all devices must pair again
	LostKeys      []string `json:"lost_keys,omitempty"`      // names of keys that stop working
	ActivatedKeys []string `json:"activated_keys,omitempty"` // names of keys that the replaced data lacks
	Lacking       []string `json:"lacking,omitempty"`        // streams of which the backup has no intact copy

	// DemotedKeys names the backup's administrators that lose these rights.
	DemotedKeys []string `json:"demoted_keys,omitempty"`

	// LackingBlobs names the folders with files that neither the backup nor the relay has.
	LackingBlobs []string `json:"lacking_blobs,omitempty"`

	LostHooks      []string `json:"lost_hooks,omitempty"`      // names of hooks that stop working
	ActivatedHooks []string `json:"activated_hooks,omitempty"` // names of hooks that the replaced data lacks

	StateRules []string `json:"state_rules,omitempty"` // names of rules whose states may differ from their devices
	HeldRules  []string `json:"held_rules,omitempty"`  // names of rules whose runs for the ticks since the backup are held

	// OnHold reports that the restored rules call no device by themselves until a takeover.
	OnHold bool `json:"on_hold,omitempty"`

	// OmittedSettings lists the backup's settings that do not apply, as keys of settings.json.
	OmittedSettings []string `json:"omitted_settings,omitempty"`

	// UnreadSettings names the file that gets the backup's settings unchanged, if their encoding is unsupported.
	UnreadSettings string `json:"unread_settings,omitempty"`
}

// RestorePreview describes what a restore would do.
type RestorePreview struct {
	RestoreSummary
	URL        string         // of a backup in a bucket, with its name
	Streams    []StreamChange // affected streams first
	Unreadable bool           // the current data could not be compared

	// UnreadBlobs reports that the content of some blobs is unchecked. A restore verifies those that it copies.
	UnreadBlobs bool

	// Request names the previewed backup, so that a restore does not choose a newer one.
	Request RestoreRequest

	// SourceNotes has a sentence for each place or newer backup that could not be read.
	SourceNotes []string

	// Alternative is the best other backup, if this backup is damaged or incomplete. It may be nil.
	Alternative *BackupChoice

	// Choices lists the backups in the same place, newest first. It may also be set with an error.
	Choices []BackupChoice
}

// Unused reports whether the relay has no data that the restore would replace.
func (p RestorePreview) Unused() bool {
	hasData := slices.ContainsFunc(p.Streams, func(s StreamChange) bool {
		return s.Name != admin.RelayStream && (s.Before > 0 || s.Affected)
	})
	return !hasData && !p.Unreadable && len(p.LostKeys)+len(p.LostHooks) == 0
}

// StreamChange is the effect of a restore on one stream.
type StreamChange struct {
	admin.StreamRef
	Before, After uint64 // heads; 0 if the stream does not exist
	Result        string // such as "ends earlier"
	Affected      bool   // the stream loses entries, and does not hold system events
}
