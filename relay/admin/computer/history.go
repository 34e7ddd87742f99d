package computer

import (
	"strings"
	"time"
)

// FolderChange is what one computer did to a synced folder at one time. Names are untrusted text.
type FolderChange struct {
	Number   int       `json:"change"` // from 1, the same on every computer
	Time     time.Time `json:"time"`   // by the computer's clock
	Computer string    `json:"computer"`
	Restore  bool      `json:"restore"` // it restored an earlier state
	Edits
}

// Edits lists what happens to files, sorted by path.
type Edits struct {
	Dir     string `json:"dir"` // the deepest directory that holds all files, or "."
	Added   int    `json:"added"`
	Changed int    `json:"changed"`
	Deleted int    `json:"deleted"`
	Renamed int    `json:"renamed"`
	Bytes   int64  `json:"bytes"`
	Files   []Edit `json:"files"`
}

// Summary returns a text such as "5 added, 1 deleted". number formats each count.
func (e Edits) Summary(number func(int) string) string {
	var parts []string
	actions := []EditAction{Added, Changed, Deleted, Renamed}
	for i, n := range []int{e.Added, e.Changed, e.Deleted, e.Renamed} {
		if n > 0 {
			parts = append(parts, number(n)+" "+string(actions[i]))
		}
	}
	return strings.Join(parts, ", ")
}

// Edit is what happens to one file.
type Edit struct {
	Path   string     `json:"path"`
	Action EditAction `json:"action"`
	From   string     `json:"from,omitempty"` // the former path of a renamed file
	Size   int64      `json:"size"`           // of a deleted file too

	// Version is set in a [FolderChange]. It is the number, in the history of Path, of the version
	// that was replaced or deleted, or else of the new one.
	Version int `json:"version,omitempty"`
}

// EditAction is the kind of an [Edit].
type EditAction string

// The actions.
const (
	Added   EditAction = "added"
	Changed EditAction = "changed"
	Deleted EditAction = "deleted"
	Renamed EditAction = "renamed"
)

// MassChange is a series of changes by one computer that deleted or overwrote many files.
type MassChange struct {
	Number           int // of the first change, for [Rewind.Undo]
	Time             time.Time
	Computer         string
	Changed, Deleted int // files whose content is no longer in the folder
}

// Rewind selects an earlier state of a file, a directory or a whole folder.
type Rewind struct {
	Path string // relative, with slashes; "." for the folder

	// One of these is set.
	AsOf    time.Time
	Before  int // the number of a change
	Undo    int // likewise, but only for the files of that change, or of the mass change that it starts
	Version int // of the file at Path
}

// RewindPlan is what a [Rewind] does.
type RewindPlan struct {
	Edits
	Expired []string `json:"expired"` // files that stay as they are, because the earlier content is gone

	// Unread says why a stream that may still hold the expired content could not be read.
	Unread string `json:"unread,omitempty"`

	// Kept lists the files that are not restored, because that would lose what they hold now: they
	// were moved in from outside the path, or have changed again since the change to undo.
	Kept []string `json:"kept,omitempty"`

	// Later lists the other files with later changes. Undo leaves those changes, and Before drops them.
	Later []string `json:"later,omitempty"`

	// MovedTo names the stream of a move that this computer has not followed. The restore then
	// applies to this computer only.
	MovedTo string `json:"moved_to,omitempty"`
}
