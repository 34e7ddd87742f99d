package restore

import (
	"errors"
	"io/fs"

	"hearth/internal/bucket"
	"hearth/relay"
	"hearth/relay/archive"
	"hearth/relay/backup"
)

// ErrDamaged reports that a backup was read to its end, but lacks data.
var ErrDamaged = errors.New("the backup is damaged")

// OtherMayHelp reports whether s.Other exists, and the backup of s or its place has caused err.
func (s Source) OtherMayHelp(err error) bool {
	_, corrupt := errors.AsType[*archive.CorruptError](err)
	_, incomplete := errors.AsType[*relay.IncompleteError](err)
	_, undecryptable := errors.AsType[*backup.DecryptError](err)
	damaged := corrupt || incomplete || undecryptable || errors.Is(err, ErrDamaged)

	file, isFile := errors.AsType[*fs.PathError](err)
	unreadable := isFile && file.Path == s.Request.File || errors.Is(err, bucket.ErrUnreachable)
	return s.Other != nil && (damaged || unreadable)
}
