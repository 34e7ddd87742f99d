package store

// Lineage says which earlier states of a relay a database continues. It lists timelines, oldest
// first, and the last is the current one. A new database has a random one. Each restore, erasure
// and repair with a loss adds another, so within a timeline the number of entries only grows.
type Lineage []Timeline

// Timeline is a part of a [Lineage].
type Timeline struct {
	ID  string `json:"id"`  // empty for the time before the database had a lineage
	End uint64 `json:"end"` // entries in the database when the timeline ended, or now
}
