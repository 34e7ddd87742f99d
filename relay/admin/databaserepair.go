package admin

import (
	"errors"
	"slices"
	"time"
)

// These errors mean that a repair has left the database as it is. Its report is still valid.
var (
	ErrRepairLoses  = errors.New("the repair would lose data")
	ErrRestoreOnly  = errors.New("too little of the database is readable for a repair")
	ErrOtherStreams = errors.New("the repair would also lose data of other streams, or of the whole relay")
)

// DatabaseRepairRequest describes a repair of a stopped relay's database.
type DatabaseRepairRequest struct {
	// AcceptLoss is called with the report if the repair would lose anything, just before the
	// new database replaces the damaged one. If it is nil or returns false, the error is
	// [ErrRepairLoses].
	AcceptLoss func(DatabaseRepair) bool

	// Only, if set, is the only stream that may lose anything. Otherwise the error is [ErrOtherStreams].
	// If that stream does not exist, the error is [ErrNotFound].
	Only StreamRef

	// Places names the folders and the bucket that hold the backups, for the report.
	Places []string

	Progress func(done, total uint64) // may be nil
}

// DatabaseRepair reports what a repair has done, or would do.
type DatabaseRepair struct {
	Intact bool `json:"intact"` // the database needed no repair

	Streams int    `json:"streams"` // in the new database
	Entries uint64 `json:"entries"`

	Places   []string       `json:"-"` // of the request
	Searched int            `json:"-"` // backups that were read to their end
	Unread   []UnreadBackup `json:"unread_backups,omitempty"`

	// DamagedBackups lists the backups that have lost a copy of a pack.
	DamagedBackups []string `json:"damaged_backups,omitempty"`

	// These come from the backups.
	Filled           []FilledGap      `json:"filled,omitempty"`
	Blobs            []ReturningBlobs `json:"returning_blobs,omitempty"`
	KeysRevokedAgain []string         `json:"keys_revoked_again,omitempty"` // names of devices
	DeletedAgain     []string         `json:"deleted_again,omitempty"`      // names of webhooks, schedules and event types

	Cut          []CutStream `json:"cut,omitempty"`
	RevokedKeys  []string    `json:"revoked_keys,omitempty"`  // names of the devices to pair again
	RevokedHooks []string    `json:"revoked_hooks,omitempty"` // names of the webhooks to create again
	LostRules    []string    `json:"lost_rules,omitempty"`    // names of rules and schedules
	OtherLosses  []string    `json:"other_losses,omitempty"`  // one sentence each

	CutsFolder bool      `json:"-"`                     // a stream in Cut has blobs, as a synced folder does
	ListsAsOf  time.Time `json:"-"`                     // of the backup that has supplied the names above; may be zero
	StateRules []string  `json:"state_rules,omitempty"` // names of the rules that may have left a device on

	// BetterBackup names a backup whose restore would save more entries than the repair.
	BetterBackup string `json:"better_backup,omitempty"`

	// NewLineage reports that the existing backups count as those of another database, so
	// that they are not pruned. A later repair still uses them.
	NewLineage bool `json:"new_lineage,omitzero"`

	// These paths are set once the new database is in place.
	Aside       string `json:"aside,omitempty"`        // the folder with the damaged database
	EntriesFile string `json:"entries_file,omitempty"` // the intact entries behind the cuts, as JSON lines
	RulesFile   string `json:"rules_file,omitempty"`   // the first file with rules and schedules in Definitions

	Definitions []SavedDefinitions `json:"definitions,omitempty"`

	// Fetched is the repair of the blobs that the window makes afterwards.
	Fetched Repair `json:"-"`
}

// Loses reports whether the repair loses anything, or may bring back discarded entries.
func (r DatabaseRepair) Loses() bool {
	unproven := slices.ContainsFunc(r.Filled, func(f FilledGap) bool { return f.Unproven })
	return unproven || len(r.Cut) > 0 || len(slices.Concat(r.RevokedKeys, r.RevokedHooks, r.LostRules, r.OtherLosses)) > 0
}

// FilledGap is a range of entries that a repair takes from a backup.
type FilledGap struct {
	Space  string    `json:"space"`
	Stream string    `json:"stream"`
	First  uint64    `json:"first"`
	Last   uint64    `json:"last"`
	Backup string    `json:"backup"`
	Made   time.Time `json:"made"`

	// Unproven means that neither a chain link nor a timeline shows that the database had these entries.
	Unproven bool `json:"unproven,omitzero"`
}

// ReturningBlobs counts the blobs of a stream that only a backup lists. The new database has them as
// missing blobs, which a [BlobRepairer] fetches.
type ReturningBlobs struct {
	Space  string `json:"space"`
	Stream string `json:"stream"`
	Count  uint64 `json:"count"`
	Backup string `json:"backup"`
}

// SavedDefinitions is a file with the lost rules and schedules of a space, or with the schema of an event type.
type SavedDefinitions struct {
	Space string `json:"space"`
	Type  string `json:"type,omitempty"`
	File  string `json:"file"`

	Command string `json:"command"` // adds them to the running relay
}

// UnreadBackup is a backup that a repair needed, but could not read.
type UnreadBackup struct {
	Name   string `json:"name"`
	Reason string `json:"reason"`
	Err    error  `json:"-"`
}

// CutStream is a stream that loses its entries after Head. With a Head of 0, it is removed.
type CutStream struct {
	Space  string `json:"space"`
	Stream string `json:"stream"` // empty if the name is lost too
	Head   uint64 `json:"head"`
	Before uint64 `json:"before"` // the earlier head; 0 if it is unknown
	Saved  uint64 `json:"saved"`  // intact entries after Head, which go to the entries file
}
