package foldersync

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// SQLite keeps recent changes in journals beside a database, and applies them to whatever file has
// the database's name. So journals stay local, and a database waits while it depends on one.

// journalHeaderSize is the number of bytes that SQLite clears in a rollback journal that it keeps.
const journalHeaderSize = 28

var (
	errJournal      = errors.New("an earlier Hearth has sent this journal, which is not downloaded; until its database is closed on that computer, the copy here may lack recent changes")
	errDatabaseUse  = errors.New("the database is in use, so changes to it are neither sent nor received; close its program, or if that is not running, open and close the database once")
	errStrayJournal = errors.New("this database is missing here, but its -wal or -journal file is left; put the database back, or delete that file")

	journalSuffixes = []string{"-wal", "-journal", "-shm"}

	// journalMagic holds the first bytes of journals, which encryption usually leaves readable.
	journalMagic = []string{
		"\x37\x7f\x06\x82", "\x37\x7f\x06\x83", // -wal
		"\xd9\xd5\x05\xf9\x20\xa1\x63\xd7", // -journal
		"\x18\xe2\x2d\x00",                 // -shm
	}
)

// databaseOf returns the path of the database whose journal would have the given path.
func databaseOf(name string) (database string, ok bool) {
	for _, suffix := range journalSuffixes {
		if database, ok := strings.CutSuffix(name, suffix); ok && database != "." && fs.ValidPath(database) {
			return database, true
		}
	}
	return "", false
}

// isJournal reports whether a path, which need not exist, is that of a journal. The name alone
// does not tell: the file must lie beside a database, or begin like a journal.
func (t *tree) isJournal(name string) bool {
	database, ok := databaseOf(name)
	if !ok {
		return false
	}

	if at, _ := t.lookup(database); at.isFile() && t.isDatabase(at.disk) {
		return true
	}
	at, _ := t.lookup(name)
	return at.isFile() && t.hasJournalMagic(at.disk)
}

func (t *tree) isDatabase(disk string) bool {
	header, _ := t.header(disk) // an unreadable file is not sent or replaced anyway
	return bytes.HasPrefix(header, []byte("SQLite format 3\x00"))
}

func (t *tree) hasJournalMagic(disk string) bool {
	header, _ := t.header(disk)
	return slices.ContainsFunc(journalMagic, func(magic string) bool { return bytes.HasPrefix(header, []byte(magic)) })
}

// header returns the first bytes of a regular file. It fails with [fs.ErrNotExist] if there is none.
func (t *tree) header(disk string) ([]byte, error) {
	if t.isAbsent(disk) {
		return nil, fs.ErrNotExist
	}

	info, err := t.root.Lstat(disk)
	if err != nil || !isRegular(info) {
		return nil, fs.ErrNotExist
	}
	if isPlaceholder(info) {
		return nil, errPlaceholder
	}

	file, err := t.root.Open(disk)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, journalHeaderSize))
}

// listsJournal reports whether the parent of a path had a journal for it when it was last listed.
func (t *tree) listsJournal(name string) bool {
	parent := t.dirs[path.Dir(name)]
	base := path.Base(name)
	return parent != nil && (parent.names[base+"-wal"] != "" || parent.names[base+"-journal"] != "")
}

// checkDatabase fails if l, which need not exist, has a journal with content. It also fails if a
// program has the database open beside an empty journal, because its next write would go to the
// replaced file.
func (t *tree) checkDatabase(l local) error {
	if l.disk == "" || l.info != nil && !l.isFile() {
		return nil
	}

	for _, journal := range []string{l.disk + "-wal", l.disk + "-journal"} {
		header, err := t.header(journal)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}

		hasContent := err != nil || len(bytes.Trim(header, "\x00")) > 0
		isJournal := t.hasJournalMagic(journal)
		switch {
		case isJournal && l.info == nil:
			return failFile(l.Path, errStrayJournal)
		case isJournal, t.isDatabase(l.disk) && (hasContent || t.isLocked(l.disk)):
			return failFile(l.Path, errDatabaseUse)
		}
	}
	return nil
}

// checkMovable fails if l is a database that a program has open for writing. SQLite refuses to write
// to a file that has lost its name. The writes of other programs follow the file.
func (t *tree) checkMovable(l local) error {
	if !l.isFile() || !t.isDatabase(l.disk) {
		return nil
	}
	return t.checkClosed(l)
}

// checkAllMovable is checkMovable for all files within l, if l is a directory.
func (t *tree) checkAllMovable(l local) error {
	if l.Kind != kindDir {
		return nil
	}

	return fs.WalkDir(t.root.FS(), l.disk, func(disk string, entry fs.DirEntry, unreadable error) error {
		if unreadable != nil {
			return nil //nolint:nilerr // it hides its files, but can move
		}

		info, _ := entry.Info() // a file that is gone needs no name
		return t.checkMovable(newLocal(norm.NFC.String(disk), location{disk: disk, info: info}))
	})
}
