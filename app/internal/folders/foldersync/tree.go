package foldersync

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"syscall"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/procinfo"
)

// tree maps the stream's paths, which are case-sensitive and in NFC, to files on disk. It
// follows no symbolic links. It caches directories, so it is used for one round only.
type tree struct {
	root           *os.Root
	state          string // the state directory with the lock for changes; "" if the caller holds it, or needs none
	rootFileSystem uint64
	maxFileSize    int64
	chunking       func(size int64) (format, error) // returns the format whose chunker splits files of a size
	dirs           map[string]*directory
	changed        map[string]bool     // directories on disk whose entries are not yet durable
	former         map[string]location // by path: a file under another name whose metadata a new file takes
	mounts         map[string]bool     // the remembered mount points on disk; true once found unmounted
	newMounts      map[string]bool     // the other mount points that have been listed
	trusted        map[string]bool     // the results of isTrusted, by the directory on disk
	hashed         int64               // bytes that split has read
	displacedRoom  int64               // bytes that the tree may still displace
	displacesNone  bool
	splitter       splitter
	flusher        *flusher         // nil except on macOS
	writers        procinfo.Writers //nolint:unused // only macOS needs a snapshot of the open files
	kept           []string         // the conflict copies from keepSpare and their new parents, which no scan has seen

	// Tests replace these.
	renameAs   func(root *os.Root, from, to string, mode renameMode) error
	afterCheck func(name string) // is called between the last check of a path and its change
}

type directory struct {
	disk       string
	names      map[string]string // names on disk by their NFC form; nil until needed
	duplicates map[string]bool   // the names that exist in several forms
}

// location is the result of looking up a path.
type location struct {
	disk     string      // path on disk; empty if the parent is not a directory
	info     fs.FileInfo // nil if the path does not exist
	collides bool        // the file system maps the name to another file
}

func (at location) isFile() bool { return at.info != nil && isRegular(at.info) }

func openTree(dir string, maxFileSize int64, chunking func(size int64) (format, error)) (*tree, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	info, err := root.Stat(".")
	if err != nil {
		return nil, errors.Join(err, root.Close())
	}
	return &tree{
		root: root, rootFileSystem: fileSystemID(info), maxFileSize: maxFileSize, chunking: chunking, flusher: newFlusher(),
		dirs: make(map[string]*directory), changed: make(map[string]bool), former: make(map[string]location),
		mounts: make(map[string]bool), newMounts: make(map[string]bool), trusted: make(map[string]bool),
		displacedRoom: maxDisplaced, renameAs: renameAs, afterCheck: func(string) {},
	}, nil
}

// lookup finds a path on disk. It alone decides that a path is missing.
//
// A merge takes a missing path for a deletion, which every other computer then applies. So lookup
// fails whenever it cannot be sure: if a parent is unreadable or unmounted, if a name exists in two
// Unicode forms or is invalid on this system, or if iCloud has left a stub in the file's place. Such
// a failure only delays the path, and the user sees it as a problem.
func (t *tree) lookup(name string) (location, error) {
	if name == "." {
		info, err := t.root.Lstat(name)
		return location{disk: name, info: info}, err
	}

	if runtime.GOOS == "windows" && windowsInvalid().MatchString(name) {
		return location{}, failFile(name, errWindows)
	}

	parent, err := t.directory(path.Dir(name))
	if parent == nil {
		return location{}, err
	}

	// A file that appears after a listing looks like a collision, but the next listing has it.
	const maxListings = 4

	base := path.Base(name)
	listings := 0
	for fresh := parent.names == nil; ; fresh = true {
		if fresh {
			listings++
			if parent.names, parent.duplicates, err = t.list(parent.disk); err != nil {
				return location{}, failFile(path.Dir(name), err)
			}
		}

		if parent.duplicates[base] {
			return location{}, failFile(name, errDuplicate)
		}

		listed := parent.names[base]
		disk := path.Join(parent.disk, cmp.Or(listed, base))
		info, err := t.root.Lstat(disk)
		if err := t.checkMounted(disk); err != nil {
			return location{}, err
		}

		switch {
		case errors.Is(err, fs.ErrNotExist) && listed == "":
			return location{disk: disk}, t.checkStub(parent, name)
		case errors.Is(err, fs.ErrNotExist) && !fresh: // it may have another Unicode form now
		case err != nil:
			return location{}, failFile(name, err)
		case listed != "":
			return location{disk: disk, info: info}, nil
		case listings == maxListings:
			return location{disk: disk, collides: true}, nil
		}
	}
}

// isAbsent reports whether a path on disk certainly does not exist. It takes one system call, where
// the root takes two for each parent. Following a link does no harm, because nothing is read.
func (t *tree) isAbsent(disk string) bool {
	_, err := os.Lstat(filepath.Join(t.root.Name(), disk))
	return errors.Is(err, fs.ErrNotExist)
}

// directory returns the directory at name, or nil if there is a file or nothing.
func (t *tree) directory(name string) (*directory, error) {
	if d := t.dirs[name]; d != nil {
		return d, nil
	}
	at, err := t.lookup(name)
	if at.info == nil || at.isFile() {
		return nil, err
	}
	if err := t.checkFile(at.info); err != nil {
		return nil, failFile(name, err)
	}
	t.dirs[name] = &directory{disk: at.disk}
	return t.dirs[name], nil
}

// list returns the names in a directory by their NFC form, and those that exist in several forms.
func (t *tree) list(disk string) (names map[string]string, duplicates map[string]bool, err error) {
	dir, err := t.root.Open(disk)
	if err != nil {
		return nil, nil, err
	}
	defer dir.Close()

	all, err := dir.Readdirnames(0)
	if err != nil {
		return nil, nil, err
	}

	if t.checkMounted(disk) != nil {
		return nil, nil, errUnmounted // the caller adds the path
	}
	t.noteMount(disk)

	names = make(map[string]string, len(all))
	duplicates = make(map[string]bool)
	for _, name := range all {
		key := norm.NFC.String(name)
		if other, ok := names[key]; ok && other != name { // a name that is replaced meanwhile can be listed twice
			duplicates[key] = true
		}
		names[key] = name
	}
	return names, duplicates, nil
}

func (t *tree) mkdir(l local) error {
	if l.collides {
		return failFile(l.Path, errCollision)
	}
	if err := t.root.Mkdir(l.disk, l.Privacy.restrict(0o777)); err != nil {
		if l.info == nil && errors.Is(err, fs.ErrExist) {
			err = errChanged
		}
		return failFile(l.Path, t.explainName(err, path.Dir(l.disk)))
	}
	inheritOwner(t.root, l.disk)
	t.dirs[l.Path] = &directory{disk: l.disk}
	t.changed[path.Dir(l.disk)] = true
	return nil
}

// explainName returns errName if err, from creating a name, is about that name. Some file
// systems then report a missing file, although needed exists.
func (t *tree) explainName(err error, needed string) error {
	if !isAny(err, fs.ErrNotExist, syscall.EINVAL, syscall.EILSEQ) {
		return err
	}
	if _, gone := t.root.Lstat(needed); gone != nil {
		return err
	}
	return errName
}

// remove deletes an unchanged file or an empty directory.
func (t *tree) remove(l local) error {
	defer t.lock()()

	if err := t.checkReplaceable(l); err != nil {
		return err
	}

	var err error
	if l.isFile() {
		err = t.unlink(l)
	} else {
		err = t.root.Remove(l.disk)
	}
	if err != nil {
		return failFile(l.Path, err)
	}

	delete(t.dirs, l.Path)
	if parent := t.dirs[path.Dir(l.Path)]; parent != nil {
		delete(parent.names, path.Base(l.Path))
	}

	delete(t.changed, l.disk)
	t.changed[path.Dir(l.disk)] = true
	return nil
}

func (t *tree) rename(from, to string) error {
	t.changed[path.Dir(from)] = true
	t.changed[path.Dir(to)] = true
	return t.root.Rename(from, to)
}

// widen returns the record of l with its whole modification time; see widenModified.
func (t *tree) widen(l local) record {
	l.Modified = widenModified(t.root, l.disk, l.Modified)
	return l.record
}

// conflictCopy finds the place for a conflict copy of r: an unused name, or an earlier
// copy with the same content.
func (t *tree) conflictCopy(r record) (local, error) {
	for n := 1; ; n++ {
		l, err := t.read(conflictName(r, n))
		unused := l.Kind == kindNone && !l.collides
		isEarlier := l.Kind == kindFile && l.Path != r.Path && l.sameContent(r) // truncation can yield the name of r
		if err != nil || unused || isEarlier {
			return l, err
		}
	}
}

// moveAside turns an unchanged, closed file into a conflict copy, and returns the path of the copy.
func (t *tree) moveAside(l local) (string, error) {
	defer t.lock()()

	if err := t.checkClosed(l); err != nil { // its program would go on to save under the old name, or fail to save
		return "", err
	}
	if err := t.checkAllMovable(l); err != nil {
		return "", err
	}

	to, err := t.conflictCopy(t.widen(l))
	if err != nil {
		return "", err
	}

	if err := t.checkClosed(to); err != nil { // an earlier copy is replaced
		return "", err
	}

	// An earlier copy may be all that is left of l.
	if err := t.checkStamp(l); err != nil {
		return "", err
	}

	t.former[l.Path] = location{disk: to.disk, info: l.info}
	return to.Path, failFile(l.Path, t.replace(l.disk, to))
}
