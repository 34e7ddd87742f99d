package sqlite

import (
	"errors"
	"fmt"

	"zombiezen.com/go/sqlite"

	"hearth/internal/base/cause"
	"hearth/relay/store"
)

// NotOursError reports that a file is not a Hearth database.
type NotOursError struct {
	Path string
}

func (e *NotOursError) Error() string {
	return fmt.Sprintf("%s is not a Hearth database and was not modified", e.Path)
}

// Hint returns the remedy.
func (*NotOursError) Hint() string {
	return "if it is damaged, run hearth verify --repair; otherwise move it or choose another data folder"
}

// NewerError reports that a newer version of Hearth wrote the database.
type NewerError struct {
	Path string
	Have int // schema version of the database
	Know int // latest supported schema version
}

func (e *NewerError) Error() string {
	return fmt.Sprintf("%s was written by a newer Hearth (schema version %d, supported up to %d) and was not modified: update Hearth",
		e.Path, e.Have, e.Know)
}

// SchemaError reports that a database's schema differs from the one that the migrations
// create.
type SchemaError struct {
	Path   string
	Reason string
}

func (e *SchemaError) Error() string {
	return fmt.Sprintf("%s has an unexpected schema (%s) and was not modified", e.Path, e.Reason)
}

// Hint returns the remedy.
func (*SchemaError) Hint() string { return "run hearth verify --repair" }

// CorruptFileError reports that a database or its WAL is corrupt.
type CorruptFileError struct {
	Path string
	Err  error
}

func (e *CorruptFileError) Error() string {
	return fmt.Sprintf("%s is corrupt (%v) and was not modified", e.Path, e.Err)
}

// Hint returns the remedy.
func (*CorruptFileError) Hint() string { return "run hearth verify --repair" }

func (e *CorruptFileError) Unwrap() error { return e.Err }

// NeedsRepair reports whether err, from opening or reading a relay's database, means that its file
// is damaged. A destroyed header looks like another program's file.
func NeedsRepair(err error) bool {
	return isCorrupt(err) || cause.Has[*CorruptFileError](err) || cause.Has[*NotOursError](err) || cause.Has[*SchemaError](err)
}

// AccessError reports that a database cannot be opened or is not writable.
type AccessError struct {
	Path string
	Err  error
}

func (e *AccessError) Error() string {
	return fmt.Sprintf("%s cannot be opened (%v): make the file and its folder writable, check the disk quota, or choose another data folder", e.Path, e.Err)
}

func (e *AccessError) Unwrap() error { return e.Err }

// explainIOError names the likely causes of what SQLite calls a "disk I/O error". SQLite reports
// EDQUOT like a failing disk, and the free space does not show a quota of btrfs or of a user.
func explainIOError(err error) error {
	switch sqlite.ErrCode(err) {
	case sqlite.ResultIOErrSHMMap:
		return cause.ErrNoMmap
	case sqlite.ResultIOErrWrite, sqlite.ResultIOErrFsync, sqlite.ResultIOErrTruncate, sqlite.ResultIOErrSHMOpen, sqlite.ResultIOErrSHMSize:
		return fmt.Errorf("%w (a disk quota may be used up, or the disk is full or failing)", err)
	default:
		return err
	}
}

// openError classifies an error from opening a database.
func openError(path string, err error) error {
	err = explainIOError(err)

	if code := sqlite.ErrCode(err); code == sqlite.ResultFull || code == sqlite.ResultIOErrSHMSize {
		return fmt.Errorf("opening %s: %w", path, &store.FullError{Err: err})
	}

	switch sqlite.ErrCode(err).ToPrimary() {
	case sqlite.ResultCorrupt, sqlite.ResultNotADB:
		return &CorruptFileError{Path: path, Err: err}
	case sqlite.ResultCantOpen, sqlite.ResultReadOnly, sqlite.ResultPerm:
		return &AccessError{Path: path, Err: err}
	default:
		return fmt.Errorf("opening %s: %w", path, err)
	}
}

// wrapError adds context to a statement's error. SQLITE_FULL becomes a *store.FullError.
func wrapError(action string, err error) error {
	err = explainIOError(err)

	switch sqlite.ErrCode(err).ToPrimary() {
	case sqlite.ResultFull:
		return &store.FullError{Err: err}
	case sqlite.ResultCorrupt:
		err = cause.Reword(err, action+": the database is corrupt") // SQLite's words add nothing to that
		return cause.With(cause.CorruptDatabase, cause.WithHint(err, "stop the relay and run hearth verify --repair"))
	default:
		return fmt.Errorf("%s: %w", action, err)
	}
}

// wrapIfError is like wrapError, but returns nil if err is nil.
func wrapIfError(action string, err error) error {
	if err == nil {
		return nil
	}
	return wrapError(action, err)
}

// isRefusal reports whether err rejects one operation before it changed anything. Any
// other error aborts the transaction.
func isRefusal(err error) bool {
	return cause.Has[*store.NotFoundError](err) || cause.Has[*store.ReplacedError](err) ||
		cause.Has[*store.EpochBehindError](err) || cause.Has[*store.OutOfPlaceError](err) ||
		cause.Has[*store.WrongKindError](err) || cause.Has[*store.CorruptError](err) || cause.Has[*store.ErasedError](err) ||
		cause.Has[*store.UnknownChainError](err) || cause.Has[*store.NotFirstError](err) ||
		cause.Has[*store.UnknownTypeError](err) || cause.Has[*store.TooManyTypesError](err) ||
		cause.Has[*store.StaleError](err) || cause.Has[*store.UnknownRuleError](err) || cause.Has[*store.UnknownRunError](err) ||
		cause.Has[*store.UnknownDeadLetterError](err) || cause.Has[*store.UnknownScheduleError](err) ||
		cause.Has[*store.TooManyRulesError](err) || cause.Has[*store.TooManySchedulesError](err) || cause.Has[*store.QuotaError](err) ||
		errors.Is(err, errFloor)
}
