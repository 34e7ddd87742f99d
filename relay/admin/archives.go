package admin

import (
	"context"
	"errors"
	"io"
)

// Archives exports and imports streams as self-verifying files. See
// docs/protocol/archive.md.
type Archives interface {
	// Export writes the streams and their blobs to an archive and verifies them. Each stream
	// is read up to the head it has when the export starts. Export fails if a stream is
	// missing (ErrNotFound) or corrupt; the output is then not a valid archive.
	Export(ctx context.Context, to io.Writer, streams []StreamRef) error

	// Import creates missing streams and extends existing ones, preserving identities,
	// links, times and writers. It verifies the whole archive before it changes anything.
	// Each stream is imported atomically, even if the relay is killed; importing the
	// archive again resumes. Errors include *ImportError and ErrImporting.
	Import(ctx context.Context, from io.Reader) ([]Imported, error)
}

// Imported is the result of importing one stream.
type Imported struct {
	StreamRef
	Archived uint64 `json:"archived"` // head in the archive
	Before   uint64 `json:"before"`   // head before the import; 0 if the stream did not exist
	Head     uint64 `json:"head"`     // head after the import
}

// ImportError reports why an archive was rejected.
type ImportError struct {
	Reason string
	Advice string // suggested fix; may be empty
	Err    error  // underlying error; may be nil
}

func (e *ImportError) Error() string { return e.Reason }

// Hint returns the suggested fix.
func (e *ImportError) Hint() string { return e.Advice }

func (e *ImportError) Unwrap() error { return e.Err }

// ErrImporting is returned while another import is running.
var ErrImporting = errors.New("another import is running; try again when it finishes")
