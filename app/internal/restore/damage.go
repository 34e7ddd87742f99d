package restore

import (
	"errors"
	"fmt"
	"io/fs"

	"hearth/internal/bucket"
	"hearth/relay"
	"hearth/relay/backup"
	"hearth/relay/store/archive"
)

// ErrDamaged reports that a backup was read to its end, but lacks data.
var ErrDamaged = errors.New("the backup is damaged")

// omittedError reports that a backup lacks a selected folder or file, and omits streams. It matches [ErrDamaged].
type omittedError struct{ error }

func (e omittedError) Unwrap() []error { return []error{e.error, ErrDamaged} }

// explainAbsence adds any omitted streams to an error about a folder or file that the backup lacks.
func (b *Backup) explainAbsence(err error) error {
	if len(b.view.Lacking) == 0 {
		return err
	}
	return omittedError{fmt.Errorf("%w; the backup has no intact copy of %q", err, b.view.Lacking)}
}

// IsDamage reports whether err means that a backup is damaged or incomplete, or lies on a bad sector.
func IsDamage(err error) bool {
	_, corrupt := errors.AsType[*archive.CorruptError](err)
	_, incomplete := errors.AsType[*relay.IncompleteError](err)
	file, isFile := errors.AsType[*fs.PathError](err)
	badSector := isFile && file.Op == "read" && backup.HasBackupSuffix(file.Path)
	return corrupt || incomplete || badSector || errors.Is(err, ErrDamaged)
}

// nameDamage adds the backup's location to an error about its corrupt file. Damage to the header of an
// encrypted file looks like a wrong key, unless the place has recorded the right key.
func (s Source) nameDamage(err error) error {
	_, locked := errors.AsType[*backup.DecryptError](err)
	if locked && s.hasKey(s.record.Recipient) {
		err = &archive.CorruptError{Reason: "its recovery key no longer opens it"}
	}

	if _, corrupt := errors.AsType[*archive.CorruptError](err); corrupt {
		return fmt.Errorf("%s: %w", s.Location(), err)
	}
	return err
}

// OtherMayHelp reports whether s.Other exists, and the backup of s cannot be opened or reached.
func (s Source) OtherMayHelp(err error) bool {
	_, undecryptable := errors.AsType[*backup.DecryptError](err)
	file, isFile := errors.AsType[*fs.PathError](err)
	unreadable := isFile && file.Path == s.Request.File || errors.Is(err, bucket.ErrUnreachable)
	return s.Other != nil && (undecryptable || unreadable)
}
