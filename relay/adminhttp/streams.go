package adminhttp

import (
	"time"

	"hearth/relay/admin"
)

// Overview is the JSON form of [admin.Overview].
type Overview struct {
	Problem  string    `json:"problem,omitempty"`
	Name     string    `json:"name"`
	ID       string    `json:"id"`
	Version  string    `json:"version"`
	Started  time.Time `json:"started,omitzero"`
	URLs     []string  `json:"urls"`
	Open     bool      `json:"open"`
	Shared   bool      `json:"shared,omitempty"`
	Waiting  int       `json:"waiting"`
	Streams  int       `json:"streams"`
	Entries  uint64    `json:"entries"`
	Bytes    uint64    `json:"bytes"`
	DiskUsed uint64    `json:"disk_used"`
	DiskFree uint64    `json:"disk_free"`
	Refused  uint64    `json:"refused"`
	Damaged  []Damage  `json:"damaged,omitempty"`
	Checked  time.Time `json:"checked,omitzero"`

	Blobs     uint64 `json:"blobs,omitempty"`
	BlobBytes uint64 `json:"blob_bytes,omitempty"`

	AdoptedBytes uint64 `json:"adopted_bytes,omitempty"`

	BackedUp     time.Time `json:"backed_up,omitzero"`
	BackupFailed string    `json:"backup_failed,omitempty"`

	Warnings []admin.Warning `json:"warnings,omitempty"`
	Notices  []admin.Warning `json:"notices,omitempty"`
}

// OverviewOf converts o to its JSON form.
func OverviewOf(o admin.Overview) Overview {
	o.URLs = nonNil(o.URLs)
	return Overview{
		Problem: o.Problem, Name: o.Name, ID: o.ID, Version: o.Version, Started: o.Started, URLs: o.URLs, Open: o.Open,
		Shared: o.Shared, Waiting: o.Waiting, Streams: o.Streams, Entries: o.Entries, Bytes: o.Bytes,
		DiskUsed: o.DiskUsed, DiskFree: o.DiskFree, Refused: o.Refused, Damaged: mapSlice(o.Damaged, DamageOf), Checked: o.Checked,
		BackedUp: o.BackedUp, BackupFailed: o.BackupFailed, Warnings: o.Warnings, Blobs: o.Blobs, BlobBytes: o.BlobBytes,
		AdoptedBytes: o.AdoptedBytes, Notices: o.Notices,
	}
}

// Console converts o to the console type.
func (o Overview) Console() admin.Overview {
	return admin.Overview{
		Problem: o.Problem, Name: o.Name, ID: o.ID, Version: o.Version, Started: o.Started, URLs: nilIfEmpty(o.URLs), Open: o.Open,
		Shared: o.Shared, Waiting: o.Waiting, Streams: o.Streams, Entries: o.Entries, Bytes: o.Bytes,
		DiskUsed: o.DiskUsed, DiskFree: o.DiskFree, Refused: o.Refused, Damaged: mapSliceOrNil(o.Damaged, Damage.Console), Checked: o.Checked,
		BackedUp: o.BackedUp, BackupFailed: o.BackupFailed, Warnings: o.Warnings, Blobs: o.Blobs, BlobBytes: o.BlobBytes,
		AdoptedBytes: o.AdoptedBytes, Notices: o.Notices,
	}
}

// Damage is the JSON form of [admin.Damage].
type Damage struct {
	Space    string `json:"space"`
	Name     string `json:"name"`
	Position uint64 `json:"position"`
	Reason   string `json:"reason"`
}

// DamageOf converts d to its JSON form.
func DamageOf(d admin.Damage) Damage { return Damage{d.Space, d.Name, d.Position, d.Reason} }

// Console converts d to the console type.
func (d Damage) Console() admin.Damage {
	return admin.Damage{
		StreamRef: admin.StreamRef{Space: d.Space, Name: d.Name}, Position: d.Position, Reason: d.Reason,
	}
}

// Stream is the JSON form of [admin.Stream].
type Stream struct {
	Space     string     `json:"space"`
	Name      string     `json:"name"`
	Kind      admin.Kind `json:"kind"`
	Identity  string     `json:"identity"`
	Head      uint64     `json:"head"`
	Epoch     uint32     `json:"epoch"`
	Link      string     `json:"link"`
	Bytes     uint64     `json:"bytes"`
	CreatedAt time.Time  `json:"created_at,omitzero"`
	WrittenAt time.Time  `json:"written_at,omitzero"`
	Hour      admin.Hour `json:"hour,omitzero"`
	Damage    string     `json:"damage,omitempty"`
	Blobs     uint64     `json:"blobs,omitempty"`
	BlobBytes uint64     `json:"blob_bytes,omitempty"`
}

// StreamOf converts s to its JSON form.
func StreamOf(s admin.Stream) Stream {
	return Stream{
		Space: s.Space, Name: s.Name, Kind: s.Kind, Identity: s.Identity, Head: s.Head, Epoch: s.Epoch,
		Link: s.Link, Bytes: s.Bytes, CreatedAt: s.CreatedAt, WrittenAt: s.WrittenAt, Hour: s.Hour, Damage: s.Damage,
		Blobs: s.Blobs, BlobBytes: s.BlobBytes,
	}
}

// Console converts s to the console type.
func (s Stream) Console() admin.Stream {
	return admin.Stream{
		StreamRef: admin.StreamRef{Space: s.Space, Name: s.Name}, Kind: s.Kind, Identity: s.Identity,
		Head: s.Head, Epoch: s.Epoch, Link: s.Link, Bytes: s.Bytes,
		CreatedAt: s.CreatedAt, WrittenAt: s.WrittenAt, Hour: s.Hour, Damage: s.Damage,
		Blobs: s.Blobs, BlobBytes: s.BlobBytes,
	}
}

// Entry is the JSON form of [admin.Entry].
type Entry struct {
	Position  uint64    `json:"position"`
	Epoch     uint32    `json:"epoch"`
	Size      int       `json:"size"`
	Link      string    `json:"link"`
	EndsBatch bool      `json:"ends_batch"`
	WrittenAt time.Time `json:"written_at,omitzero"`
	Writer    string    `json:"writer,omitempty"`
}

// EntryOf converts e to its JSON form.
func EntryOf(e admin.Entry) Entry { return Entry(e) }

// Console converts e to the console type.
func (e Entry) Console() admin.Entry { return admin.Entry(e) }

// Refused is the JSON form of [admin.Refusal].
type Refused struct {
	Code      string       `json:"code"`
	Status    int          `json:"status"`
	Message   string       `json:"message"`
	Action    admin.Action `json:"action"`
	Space     string       `json:"space,omitempty"`
	Stream    string       `json:"stream,omitempty"`
	Client    string       `json:"client"`
	Key       string       `json:"key,omitempty"`
	Hook      string       `json:"hook,omitempty"`
	Folder    bool         `json:"folder,omitempty"`
	Method    string       `json:"method,omitempty"`
	Path      string       `json:"path,omitempty"`
	HasCursor bool         `json:"has_cursor,omitempty"`
	Position  uint64       `json:"position,omitempty"`
	Head      uint64       `json:"head,omitempty"`
	Epoch     uint32       `json:"epoch,omitempty"`
	Limit     uint64       `json:"limit,omitempty"`
	Used      uint64       `json:"used,omitempty"`
	First     time.Time    `json:"first,omitzero"`
	Last      time.Time    `json:"last,omitzero"`
	Times     int          `json:"times"`
}

// RefusedOf converts r to its JSON form.
func RefusedOf(r admin.Refusal) Refused { return Refused(r) }

// Console converts r to the console type.
func (r Refused) Console() admin.Refusal { return admin.Refusal(r) }
