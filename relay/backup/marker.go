package backup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"hearth/internal/retention"
	"hearth/relay/protocol"
)

const (
	// markerName is the file that marks a backup folder and lists its backups. It
	// distinguishes a mounted share from an empty mount point.
	markerName = "hearth-backups.json"

	// maxMarkerSize is the read limit in bytes. A thousand backups take about 700 kB.
	maxMarkerSize = 8 << 20

	// maxNamed limits the backups that an error lists.
	maxNamed = 10
)

// marker is the content of the marker file: the relay ID and its verified backups, oldest
// first. Only the destination's owner writes it.
//
// Only the backups that it lists are pruned, because the relay cannot open its encrypted backups to
// see whose they are. Blobs are pruned by the blob lists instead, because a new relay replaces the marker.
type marker struct {
	Note    string  `json:"note"`
	Relay   string  `json:"relay"`
	Backups []entry `json:"backups"`

	// Runs counts the incremental backups. It selects the copies that the next one rechecks.
	Runs uint64 `json:"incremental_runs,omitzero"`

	// Turn counts all backups. It selects the files that a scrub checks.
	Turn uint64 `json:"turn,omitzero"`

	periods // of the last pruning

	// Checksum is the SHA-256 of the marker as compact JSON, with an empty value in this field.
	Checksum string `json:"checksum"`

	damaged    bool   // the file is corrupt or missing, and any entries are from the listingCache
	unrecorded []Kept // files that the list of backups lacks, oldest first
}

// entry is a backup in a marker. Earlier versions write only Kept, and drop the rest when they
// rewrite the marker.
type entry struct {
	Kept

	// SHA256 is the hash of the file. Unreadable means that the last scrub could not read the file.
	SHA256     string `json:"sha256,omitempty"`
	Unreadable bool   `json:"unreadable,omitzero"`

	growth int64 // of the file since it was written, in bytes; negative if it is shorter

	// Identity is the relay ID of the identity key in an encrypted backup.
	Identity string `json:"identity,omitempty"`

	// Timeline and Position are the state of the database: its current timeline, and the
	// entries in all its streams, also the corrupt ones.
	Timeline string `json:"timeline,omitempty"`
	Position uint64 `json:"position,omitzero"`

	// Latest is the cursor of the entry that was written last. An earlier copy of the database has
	// the same timeline and may grow past Position, but never has that entry.
	Latest string `json:"latest,omitempty"`

	// Other means that the relay's database does not continue the backup. Ahead means that the
	// database has fallen behind it without a restore, as an earlier copy of it does.
	Other bool `json:"other,omitzero"`
	Ahead bool `json:"ahead,omitzero"`

	current bool // the database has continued the backup without a restore; see [Maker.classify]

	// Empty means that the database had no rules or schedules, and no stream but the relay's own events.
	Empty bool `json:"empty,omitzero"`

	// Loss is a digest of the blobs that the backup lacks: their IDs, and the sizes of their remains.
	Loss uint64 `json:"loss,omitzero,string"`

	// DamagedCopies lists lost blobs whose copy in backup-blobs is damaged too, and the packs at which
	// a reread must resume.
	DamagedCopies []protocol.BlobID `json:"damaged_copies,omitempty"`

	// Displacing means that the plan no longer keeps the newest self-contained backup. Only the first
	// such backup rereads all packs, because a retention lock may delay the deletion for weeks.
	Displacing bool `json:"displacing,omitzero"`

	// Heads has the heads of the backup's synced folders and recovery streams, by headKey. Earlier
	// releases record 0 for a folder.
	Heads map[string]uint64 `json:"heads,omitzero"`
}

// split returns the intact backups that the relay's database continues, and the others. It leaves out
// the empty ones of another database, which are not worth a warning or a restore.
func (m marker) split() (own, others []Kept) {
	for _, e := range m.Backups {
		switch {
		case !e.Other && e.Damaged:
		case !e.Other:
			own = append(own, e.Kept)
		case !e.Empty:
			others = append(others, e.Kept)
		}
	}
	return own, others
}

// filter returns the marker with only the entries that keep accepts.
func (m marker) filter(keep func(entry) bool) marker {
	m.Backups = slices.DeleteFunc(slices.Clone(m.Backups), func(e entry) bool { return !keep(e) })
	return m
}

// own returns the marker with only the backups that the relay's database continues.
func (m marker) own() marker { return m.filter(func(e entry) bool { return !e.Other }) }

// ownDamaged returns the damaged backups that the relay's database continues.
func (m marker) ownDamaged() (list []Kept) {
	for _, e := range m.Backups {
		if !e.Other && e.Damaged {
			list = append(list, e.Kept)
		}
	}
	return list
}

// lastOwn returns the newest intact backup that the relay's database continues, or a zero entry.
func (m marker) lastOwn() entry {
	for _, e := range slices.Backward(m.Backups) {
		if !e.Other && !e.Damaged {
			return e
		}
	}
	return entry{}
}

func (m marker) lists(name string) bool {
	return slices.ContainsFunc(m.Backups, func(e entry) bool { return e.Name == name })
}

// newest returns the name of the backup to restore by default, or "" if there is none. With
// several lineages, the error describes the newest backups of each.
func (m marker) newest() (string, error) {
	own, others := m.split()
	switch {
	case len(others) == 0 && len(own) == 0:
		return "", nil
	case len(others) == 0:
		return own[len(own)-1].Name, nil
	}

	var choices []string
	for _, k := range m.latest() {
		details := fmt.Sprintf("%s, %d streams, %d entries", k.Made.Local().Format(time.DateTime), k.Streams, k.Entries)
		if k.Name == m.lastOwn().Name {
			details += "; the database that the relay used last"
		}
		if k.Damaged {
			details += "; damaged"
		}
		choices = append(choices, k.Name+" ("+details+")")
	}
	return "", fmt.Errorf("%w; add one of these names to the address: %s", ErrSeveralDatabases, strings.Join(choices, ", "))
}

// latest returns each lineage's backups back to its newest intact backup, newest first and at most maxNamed.
func (m marker) latest() (list []Kept) {
	seen := make(map[string]bool)
	for _, e := range slices.Backward(m.Backups) {
		lineage := fmt.Sprint(e.Timeline, e.Other)
		if !seen[lineage] && len(list) < maxNamed {
			list = append(list, e.Kept)
		}
		seen[lineage] = seen[lineage] || !e.Damaged
	}
	return list
}

// addToMarker lists a backup before its file appears. After a crash, a listed but missing
// file is ignored, whereas an unlisted file would never be pruned.
func addToMarker(ctx context.Context, d destination, e entry, runs uint64) error {
	m, err := d.readMarker(ctx)
	if err != nil {
		return err
	}

	e.Skew = retention.NextSkew(m.history(), e.Made)
	m.Runs = runs
	m.Turn++
	m.Backups = append(m.Backups, e)
	for i := range len(m.Backups) - backupsWithHeads {
		m.Backups[i].Heads = nil
	}
	return d.writeMarker(ctx, m)
}
