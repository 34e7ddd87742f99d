package sqlite

import (
	"errors"
	"fmt"

	"hearth/internal/cause"
	"hearth/relay/store"

	"zombiezen.com/go/sqlite"
)

// NotOursError reports that a file is not a Hearth database.
type NotOursError struct {
	Path string
}

func (e *NotOursError) Error() string {
	return fmt.Sprintf("%s is not a Hearth database and was not modified: if it is damaged, run hearth verify --repair; otherwise move it or choose another data folder", e.Path)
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
	return fmt.Sprintf("%s has an unexpected schema (%s) and was not modified: run hearth verify --repair", e.Path, e.Reason)
}

// CorruptFileError is the preferred name of [DamagedFileError].
type CorruptFileError = DamagedFileError

// DamagedFileError reports that a database or its WAL is corrupt.
type DamagedFileError struct {
	Path string
	Err  error
}

func (e *DamagedFileError) Error() string {
	return fmt.Sprintf("%s is corrupt (%v) and was not modified: run hearth verify --repair", e.Path, e.Err)
}

func (e *DamagedFileError) Unwrap() error { return e.Err }

// badPageError reports that a statement has read a corrupt page.
type badPageError struct{ error }

func (e badPageError) Unwrap() error { return e.error }

// Hint returns the advice that a command prints below the error.
func (badPageError) Hint() string { return "stop the relay and run hearth verify --repair" }

// NeedsRepair reports whether err, from opening or reading a relay's database, means that its file
// is damaged. A destroyed header looks like another program's file.
func NeedsRepair(err error) bool {
	return isCorrupt(err) || isA[*CorruptFileError](err) || isA[*NotOursError](err) || isA[*SchemaError](err)
}

// AccessError reports that a database cannot be opened or is not writable.
type AccessError struct {
	Path string
	Err  error
}

func (e *AccessError) Error() string {
	return fmt.Sprintf("%s cannot be opened (%v): make the file and its folder writable, or choose another data folder", e.Path, e.Err)
}

func (e *AccessError) Unwrap() error { return e.Err }

// openError classifies an error from opening a database.
func openError(path string, err error) error {
	if sqlite.ErrCode(err) == sqlite.ResultIOErrSHMMap {
		err = cause.ErrNoMmap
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
	if sqlite.ErrCode(err) == sqlite.ResultIOErrSHMMap {
		err = cause.ErrNoMmap
	}

	switch sqlite.ErrCode(err).ToPrimary() {
	case sqlite.ResultFull:
		return &store.FullError{Err: err}
	case sqlite.ResultCorrupt:
		return badPageError{fmt.Errorf("%s: %w", action, err)}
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
	return isA[*store.NotFoundError](err) || isA[*store.ReplacedError](err) ||
		isA[*store.EpochBehindError](err) || isA[*store.OutOfPlaceError](err) ||
		isA[*store.WrongKindError](err) || isA[*store.CorruptError](err) || isA[*store.ErasedError](err) ||
		isA[*store.UnknownChainError](err) || isA[*store.NotFirstError](err) ||
		isA[*store.UnknownTypeError](err) || isA[*store.TooManyTypesError](err) ||
		isA[*store.StaleError](err) || isA[*store.UnknownRuleError](err) || isA[*store.UnknownRunError](err) ||
		isA[*store.UnknownDeadLetterError](err) || isA[*store.UnknownScheduleError](err) ||
		isA[*store.TooManyRulesError](err) || isA[*store.TooManySchedulesError](err) || isA[*store.QuotaError](err)
}

func isA[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}
