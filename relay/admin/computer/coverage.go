package computer

import (
	"errors"
	"slices"
	"time"
)

// ErrWrongPassphrase matches the errors of [Folders] for a passphrase that does not open a folder.
var ErrWrongPassphrase = errors.New("wrong passphrase")

// Coverage says which of this computer's folders the recovery file opens. It relies on the plain
// part of the entries, so only opening them proves it.
type Coverage struct {
	Recipient string `json:"recipient"` // the public key of the relay's backups; "" if there is none or it is unknown
	Chosen    string `json:"chosen"`    // the public key that the user chose on this computer, or ""

	Folders []FolderCoverage `json:"folders"` // sorted by directory
}

// AllCovered reports whether choosing the recipient on this computer would open no further folder.
func (c Coverage) AllCovered() bool {
	return !slices.ContainsFunc(c.Folders, func(f FolderCoverage) bool { return f.State != Covered })
}

// FolderCoverage says whether a folder's key is wrapped to the recipient of its relay. If the relay
// names none, it refers to the chosen key.
type FolderCoverage struct {
	Dir    string        `json:"dir"` // "" if only an earlier release has synced the folder
	Stream string        `json:"stream"`
	State  CoverageState `json:"state"`
	Reason string        `json:"reason,omitempty"` // unless covered: why not and what to do, in lower case
}

// CoverageState is [Covered], or the kind of reason why a folder is not.
type CoverageState string

// The states of a folder's coverage.
const (
	Covered          CoverageState = "covered"
	CoverageUnknown  CoverageState = "unknown"    // the relay cannot be asked
	CoverageNoKey    CoverageState = "no_key"     // neither the relay nor this computer has a public key
	CoverageUnchosen CoverageState = "not_chosen" // the user has not chosen the recipient on this computer
	CoverageLost     CoverageState = "lost"       // the recovery file was reported lost
	CoverageLocked   CoverageState = "locked"     // the folder's key is not stored
	CoverageRefused  CoverageState = "refused"    // the relay does not take the entry
	CoveragePending  CoverageState = "pending"    // the next sync wraps it
)

// WrappedFolder is a folder on the relay that a recovery file opens. Any writer can create a folder
// and wrap its key, so the user must see Creator and Created before files are uploaded to it.
type WrappedFolder struct {
	RelayFolder // Name is usable as a directory's name, and unique in its list

	Creator string // untrusted text; "" if unknown
	Created time.Time

	// MovedTo, if set, is the stream to which the folder has moved, and which the file does not
	// open. The folder then cannot be joined, but its files up to the move can be read.
	MovedTo string
}
