package admin

import (
	"context"
	"fmt"
	"strings"
	"time"

	"hearth/internal/base/wording"
)

// ErasedStream is a name that stays blocked until the owner releases it.
type ErasedStream struct {
	StreamRef
	Erased time.Time `json:"erased"`

	StateRules []string `json:"state_rules,omitempty"` // as in Erasure
}

// Erasure describes what erasing a stream would do.
type Erasure struct {
	Entries uint64 `json:"entries"` // 0 if only blobs remain
	Bytes   uint64 `json:"bytes"`   // of the entries and blobs

	// NoFolder is set if the stream is known to hold no synced folder.
	NoFolder bool `json:"no_folder,omitempty"`

	// These read or write the stream. They are kept.
	Rules     []string `json:"rules,omitempty"`
	Schedules []string `json:"schedules,omitempty"`
	Hooks     []string `json:"hooks,omitempty"`

	// StateRules are the Rules that lose their states.
	StateRules []string `json:"state_rules,omitempty"`

	// These may still hold the stream afterwards.
	BackupFolder   string   `json:"backup_folder"`
	Backups        []string `json:"backups,omitempty"`
	OffsiteBackups []string `json:"offsite_backups,omitempty"`
	BeforeRestore  []string `json:"before_restore,omitempty"`

	// BackupExpiry says in sentences how long backups keep the stream. Earlier versions leave it empty.
	BackupExpiry string `json:"backup_expiry,omitempty"`

	// LinkedDatabase is the file that the database links to, if any. A copy of the data folder shares it.
	LinkedDatabase string `json:"linked_database,omitempty"`
}

// Consequences describes e in sentences. formatSize formats a number of bytes.
func (e Erasure) Consequences(formatSize func(uint64) string) []string {
	const maxNames = 8 // per sentence
	size := formatSize(e.Bytes)
	lines := []string{fmt.Sprintf("This deletes %s for good: all entries (%d), stored files and their history, runs and dead letters.", size, e.Entries)}
	if e.Entries == 0 {
		lines[0] = fmt.Sprintf("This deletes %s for good: the stored files that remain of a stream that a restore removed.", size)
	}

	if e.Entries > 0 && !e.NoFolder {
		lines = append(lines, "If it is a synced folder, the files that are left off your computers are deleted too. "+
			"Bring them back first, unless a move has copied them to a new stream.")
	}

	if e.LinkedDatabase != "" {
		lines = append(lines, "The database is a symbolic link to "+e.LinkedDatabase+", so every data folder that links there loses the stream.")
	}

	add := func(label string, names []string) {
		if len(names) > 0 {
			lines = append(lines, label+": "+wording.List(names, maxNames)+".")
		}
	}
	add("Rules that lose the stream", e.Rules)
	if len(e.StateRules) > 0 {
		lines = append(lines, LostStatesAdvice(e.StateRules))
	}
	add("Schedules that cannot publish to it", e.Schedules)
	add("Hooks that stop working", e.Hooks)
	add("Backups in "+e.BackupFolder+" that still hold it", e.Backups)
	add("Off-site backups that still hold it", e.OffsiteBackups)
	if e.BackupExpiry != "" {
		lines = append(lines, e.expiry())
	}
	add("Data from before a restore that still holds it", e.BeforeRestore)
	if len(e.BeforeRestore) > 0 {
		lines = append(lines, "That data keeps the entries, but loses the stored files.")
	}
	return append(lines, "Exports, backups elsewhere and the files that are stored on your computers are not touched. Nothing can write to this name until you release it.")
}

// expiry says how long backups keep the stream. Empty lists do not prove that no backup holds it:
// a backup may be running or unlisted, and an older backup may hold the entries of an imported stream.
func (e Erasure) expiry() string {
	if len(e.Backups)+len(e.OffsiteBackups) > 0 || e.BackupExpiry == noBackupListed {
		return e.BackupExpiry
	}
	return "No backup is known to hold this stream, so do not count on one. An older or unlisted backup may still have a copy. " + e.BackupExpiry
}

// LostStatesAdvice names the state rules of an erased stream in a sentence.
func LostStatesAdvice(rules []string) string {
	return "Without the stream, these rules have no states and fire no end, so check their devices: " + strings.Join(rules, ", ") + "."
}

// Eraser erases streams for the window.
type Eraser interface {
	// EraseStream stops the relay, erases a stream and starts the relay again.
	EraseStream(ctx context.Context, stream StreamRef) error

	// EraseCommand returns the command to run instead if the relay is a service, and
	// otherwise "".
	EraseCommand(stream StreamRef) (string, error)
}

var previewErasure = declare(Route{Pattern: "GET /erased/preview", Params: "space name", NotFound: "stream not found"}, Owner.PreviewErasure)

// PreviewErasure implements [Owner].
func (c Client) PreviewErasure(ctx context.Context, stream StreamRef) (Erasure, error) {
	return previewErasure.call(ctx, c, stream)
}

var erasedStreams = declareQuery(Route{Pattern: "GET /erased"}, Owner.ErasedStreams)

// ErasedStreams implements [Owner].
func (c Client) ErasedStreams(ctx context.Context) ([]ErasedStream, error) {
	return erasedStreams.call(ctx, c, none{})
}

var releaseStream = declareCommand(Route{Pattern: "POST /erased/release", MaxBody: maxSmallRequest}, Owner.ReleaseStream)

// ReleaseStream implements [Owner].
func (c Client) ReleaseStream(ctx context.Context, stream StreamRef) error {
	return releaseStream.do(ctx, c, stream)
}
