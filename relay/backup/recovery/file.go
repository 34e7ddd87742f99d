// Package recovery reads and writes the recovery file, and wraps the keys of folders to it.
//
// The file is an age identity file, so the age tool can decrypt backups with it. Its comments
// say where the backups are. The relay may encrypt to a new key only after the key's file is on disk.
package recovery

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"filippo.io/age"

	"hearth/internal/base/durable"
	"hearth/internal/base/input"
)

// MaxFileSize limits a recovery file, in bytes. A typical one has a thousand.
const MaxFileSize = 64 << 10

// File is the content of a recovery file.
type File struct {
	Identities []age.Identity // at least one
	PublicKeys []string       // of the identities, in the same order
	Places

	lines []string // all but those that [File.encode] generates
	crlf  bool
	prose bool // the file has other text too, which lines lacks
}

// Parse parses a recovery file or any other age identity file, also within other text. Errors never
// quote it.
func Parse(data []byte) (*File, error) {
	if len(data) > MaxFileSize {
		return nil, fmt.Errorf("it is larger than %d bytes, so it is no recovery file", MaxFileSize)
	}

	decoded := input.Decode(data) // keys are ASCII, so other text may have any bytes
	f := &File{crlf: strings.Contains(string(decoded), "\r\n")}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n", "\u00a0", " ").Replace(string(decoded)) // notes and mail add no-break spaces
	if strings.HasPrefix(text, `{\rtf`) {
		text = stripRTF(text)
		f.prose = true
	}

	missing := "it has no key"
	var unexpected error
	for i, line := range splitLines(text) {
		switch bare := trimKey(line); {
		case bare == "":
			f.lines = append(f.lines, "")
		case bare[0] == '#':
			f.addComment(line[strings.IndexByte(line, '#'):])
		case strings.HasPrefix(strings.TrimPrefix(bare, "Public key: "), publicKeyPrefix):
			missing = "it has only the public key"
			f.lines = append(f.lines, "# "+bare)
		case strings.HasPrefix(bare, secretKeyPrefix):
			identity, publicKey, ok := parseIdentity(bare)
			if !ok {
				return nil, fmt.Errorf("line %d: the key is incomplete or mistyped: copy it again, on one line", i+1)
			}
			f.Identities = append(f.Identities, identity)
			f.PublicKeys = append(f.PublicKeys, publicKey)
			f.lines = append(f.lines, bare)
		case unexpected == nil:
			f.prose = true
			unexpected = fmt.Errorf("line %d: expected a key that begins with %s, saved as plain UTF-8 text", i+1, secretKeyPrefix)
		}
	}

	if len(f.Identities) == 0 {
		return nil, cmp.Or(unexpected, fmt.Errorf("%s: the secret key begins with %s", missing, secretKeyPrefix))
	}
	return f, nil
}

// Read parses the file at path.
func Read(path string) (*File, error) {
	in, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer in.Close()

	data, err := io.ReadAll(io.LimitReader(in, MaxFileSize+1))
	if err != nil {
		return nil, err
	}

	f, err := Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return f, nil
}

// Has reports whether the file has the secret key of a public key.
func (f *File) Has(publicKey string) bool { return slices.Contains(f.PublicKeys, trimKey(publicKey)) }

// PublicKey returns preferred if the file has that key, and otherwise its last key, which is the
// newest if keys were appended.
func (f *File) PublicKey(preferred string) string {
	if f.Has(preferred) {
		return trimKey(preferred)
	}
	return f.PublicKeys[len(f.PublicKeys)-1]
}

// Generate returns a file with a new key. Nothing may be encrypted to it before [File.Create] succeeds.
func Generate() (*File, error) {
	key, err := age.GenerateX25519Identity()
	if err != nil {
		return nil, err
	}
	return Parse([]byte(key.String()))
}

// Create saves f as a new file that only its owner can read. The file is on disk when Create
// returns. It never replaces a file, which may hold the key of older backups; that error
// matches [fs.ErrExist].
func (f *File) Create(path string) error {
	out, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fmt.Errorf("cannot save the recovery file: %w", err)
	}

	_, writeErr := out.Write(f.encode())
	syncErr := out.Sync()
	closeErr := out.Close()
	folderErr := durable.SyncFolder(filepath.Dir(path))
	if err := errors.Join(writeErr, syncErr, closeErr, folderErr); err != nil {
		_ = os.Remove(path) // nothing uses its key yet
		return fmt.Errorf("cannot save the recovery file: %w", err)
	}
	return nil
}

// Update makes the comments of the file at path name p, and reports whether they changed. It
// replaces the file atomically, and keeps its keys, the user's comments, its owner and its mode.
// A place that p lacks stays, and one that p replaces stays as a plain comment, because it may
// still hold the only backups.
func Update(path string, p Places) (changed bool, err error) {
	info, err := os.Stat(path)
	if err != nil {
		return false, err
	}
	if !info.Mode().IsRegular() {
		return false, fmt.Errorf("%s is not a regular file", path)
	}

	f, err := Read(path)
	if err != nil {
		return false, err
	}
	if !f.setPlaces(p) {
		return false, nil
	}

	if f.prose {
		return false, fmt.Errorf("%s has other text than keys and comments: save it as plain text, and begin the other lines with #", path)
	}

	data := f.encode()
	if len(data) > MaxFileSize {
		return false, fmt.Errorf("%s would be larger than %d bytes: shorten its comments", path, MaxFileSize)
	}
	if info.Mode().Perm()&0o200 == 0 { // a rename would ignore that
		return false, &fs.PathError{Op: "write", Path: path, Err: fs.ErrPermission}
	}

	err = durable.Replace(path, func(out *os.File) error {
		if err := copyOwner(out, info); err != nil {
			return err
		}
		_ = out.Chmod(info.Mode().Perm()) // a memory stick may have no modes
		_, err := out.Write(data)
		return err
	})
	return err == nil, err
}
