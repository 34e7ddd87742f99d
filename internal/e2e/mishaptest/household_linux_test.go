package mishaptest

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"hearth/internal/testutil/mounttest"
)

// Paths within a household's root.
const (
	relayData  = "relay"
	backupDisk = "disk" // is always mounted, for the oracle
	mountPoint = "usb"  // where Hearth sees that disk while it is plugged in
)

const (
	// keep is the number of newest backups that the household keeps.
	keep = 2

	// unencryptedBackups is the number of backups that it makes before it has a recovery file.
	unencryptedBackups = 4
)

// household is a relay, two computers with one folder, and a disk for backups.
type household struct {
	t       *testing.T
	root    string
	rand    *rand.Rand
	journal []string // what has happened, for a failure

	relay       *relay
	desktop     *computer // runs the relay, and cleans up
	laptop      *computer
	readers     map[string]*computer // by stream
	streams     []string             // that the folder has used or tried to use
	stream      string
	incremental bool
	plugged     bool
	identity    []string // the flags for the recovery file, once there is one
	names       int      // makes names unique

	calendar calendar
	diary    diary
	oracle
}

// computer is a synced folder and its data folder.
type computer struct {
	dir, data string
	off       string   // the directory that it leaves off, if any
	asked     []string // the directories that the user has asked to leave off, and not brought back
	source    *relay   // that a reader has read last
}

// newHousehold sets up a household. The seed also selects its kind of backups, and whether its
// blobs are on another disk.
func newHousehold(t *testing.T, seed uint64) *household {
	h := &household{
		t: t, root: t.TempDir(), rand: rand.New(rand.NewPCG(seed, 0)), incremental: seed%2 == 1,
		desktop:  &computer{dir: "desktop", data: relayData},
		laptop:   &computer{dir: "laptop", data: "laptop-data"},
		readers:  make(map[string]*computer),
		calendar: calendar{started: time.Now().UTC(), monthly: seed%4 < 2},
		diary:    newDiary(),
		oracle:   newOracle(),
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log("\n" + strings.Join(h.journal, "\n"))
		}
	})

	for _, dir := range []string{relayData, backupDisk, mountPoint, h.desktop.dir, h.laptop.dir} {
		h.check(os.Mkdir(h.path(dir), 0o700))
	}
	for _, c := range h.computers() {
		h.writeFile(c.data+"/settings.json", []byte(phoneSettings))
	}
	if seed%3 == 1 {
		h.check(os.Mkdir(h.path("large-disk"), 0o700))
		h.check(os.Symlink(h.path("large-disk"), h.path(relayData, "blobs")))
	}

	mounttest.MarkDisk(t, h.root)
	h.check(syscall.Mount("disk", h.path(backupDisk), "tmpfs", 0, ""))
	t.Cleanup(func() {
		syscall.Unmount(h.path(mountPoint), syscall.MNT_DETACH)
		syscall.Unmount(h.path(backupDisk), syscall.MNT_DETACH)
	})
	h.plugIn()

	h.relay = h.serve(relayData)
	h.stream = h.newStream()
	for _, c := range h.computers() {
		h.importPhotos(c)
		h.sync(c, "--stream", h.stream, "--passphrase-file", h.stream)
	}
	if h.incremental {
		h.writeDiary(packEntries)
	}
	h.backUp()
	return h
}

func (h *household) note(format string, args ...any) {
	line := strings.TrimSpace(fmt.Sprintf(format, args...))
	h.journal = append(h.journal, strings.ReplaceAll(line, "\n", "\n    "))
}

func (h *household) path(names ...string) string {
	return filepath.Join(h.root, filepath.Join(names...))
}

func (h *household) newName(prefix string) string {
	h.names++
	return fmt.Sprintf("%s%03d", prefix, h.names)
}

// newStream returns a name for a stream. The file of that name holds its passphrase.
func (h *household) newStream() string {
	name := h.newName("family")
	h.writeFile(name, []byte("the passphrase of "+name+"\n"))
	h.streams = append(h.streams, name)
	return name
}

func (h *household) computers() []*computer { return []*computer{h.desktop, h.laptop} }

func pick[T any](h *household, from []T) T { return from[h.rand.IntN(len(from))] }

func (h *household) writeFile(name string, data []byte) {
	h.check(os.MkdirAll(filepath.Dir(h.path(name)), 0o700))
	h.check(os.WriteFile(h.path(name), data, 0o600))
}

// walk returns the regular files below a directory, relative to it and sorted.
func (h *household) walk(dir string) (names []string) {
	h.check(fs.WalkDir(os.DirFS(h.path(dir)), ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() && !strings.HasPrefix(d.Name(), ".") {
			names = append(names, name)
		}
		return err
	}))
	return names
}

// read returns the content of each file below a directory. No file may hold anything that
// the household has not written.
func (h *household) read(dir string) map[string]content {
	files := make(map[string]content)
	for _, name := range h.walk(dir) {
		data, err := os.ReadFile(h.path(dir, name))
		h.check(err)

		c := content(len(data))
		if h.sums[c] != sha256.Sum256(data) {
			h.t.Fatalf("%s/%s has content that nobody wrote", dir, name)
		}
		files[name] = c
	}
	return files
}

// write saves new content in a file.
func (h *household) write(c *computer, name string) {
	h.discard(c, name)
	name = filepath.Join(c.dir, name)
	h.writeFile(name, h.newContent(name))
}

// newContent returns content for a file. Some is large enough to have several chunks.
func (h *household) newContent(name string) []byte {
	size := 1000 + len(h.sums)
	if h.rand.IntN(50) == 0 {
		size += 1 << 20
	}

	var seed [32]byte
	copy(seed[:], fmt.Sprint(size))
	data := make([]byte, size)
	rand.NewChaCha8(seed).Read(data)

	h.note("write %d to %s", size, name)
	h.sums[content(size)] = sha256.Sum256(data)
	return data
}

// anyDir returns a directory that a computer syncs.
func (h *household) anyDir(c *computer) string {
	return pick(h, slices.DeleteFunc([]string{"Inbox", "Trips", "Videos"}, func(dir string) bool { return dir == c.off }))
}

// someFiles returns at most n of a computer's files.
func (h *household) someFiles(c *computer, n int) []string {
	names := h.walk(c.dir)
	h.rand.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	return names[:min(n, len(names))]
}

// flags returns the flags that select a computer's state and relay.
func (c *computer) flags(r *relay) []string {
	if c.data == r.data {
		return []string{"--data", c.data}
	}
	return []string{"--data", c.data, "--relay", r.url}
}

// sync syncs a computer once. If that succeeds, the relay owes each new file that the output
// does not name. Only damage may make it fail. The computer follows a move when Hearth asks it to.
func (h *household) sync(c *computer, flags ...string) (r result) {
	h.watchFiles(func() {
		args := slices.Concat([]string{"sync", c.dir, "--once"}, c.flags(h.relay), flags)
		r = h.try(args...)
		if !r.ok && strings.Contains(r.output, "use --passphrase-file") {
			r = h.try(append(args, "--passphrase-file", h.stream)...)
		}
	})
	if !r.ok && h.flips == 0 {
		h.t.Fatalf("%s failed to sync:\n%s", c.dir, r.output)
	}

	h.auditLeftOff(c)

	files := h.read(c.dir)
	h.current = nil
	if r.ok && c == h.desktop && h.identity != nil {
		h.current = &state{stream: h.stream, files: h.folderOf(c)}
	}

	for name, content := range files {
		dir, _, _ := strings.Cut(name, "/")
		if r.ok && !h.offered[content] && !strings.Contains(r.output, dir) {
			h.onRelay[content] = true
		}
		h.offered[content] = true
	}
	return r
}

func (h *household) plugIn() {
	h.note("plug the backup disk in")
	h.check(syscall.Mount(h.path(backupDisk), h.path(mountPoint), "", syscall.MS_BIND, ""))
	h.plugged = true
}

// backupCommand returns the line that the household has in its crontab.
func (h *household) backupCommand(data string) []string {
	args := []string{"backup", "--data", data, "--keep", fmt.Sprint(keep), fmt.Sprint("--incremental=", h.incremental), h.path(mountPoint)}
	return append(args, h.calendar.flags()...)
}

// backupFiles returns the names of the backups on the disk.
func (h *household) backupFiles() []string {
	names, err := fs.Glob(os.DirFS(h.path(backupDisk)), "*.backup*")
	h.check(err)
	return slices.DeleteFunc(names, func(name string) bool { return strings.HasPrefix(name, ".") || strings.HasSuffix(name, ".blobs") })
}

// backupsSince returns the backups on the disk that are not in before.
func (h *household) backupsSince(before []string) []string {
	return slices.DeleteFunc(h.backupFiles(), func(name string) bool { return slices.Contains(before, name) })
}

// backUp lets time pass, and backs the relay up.
func (h *household) backUp() {
	if h.calendar.made >= unencryptedBackups && h.identity == nil {
		h.createRecoveryFile()
	}
	if h.calendar.made%3 != 0 { // some periods have two backups
		h.passPeriod()
	}
	h.backUpNow()
}

// backUpNow backs the relay up, and returns the backup's name. It may fail only without the disk, or after damage.
func (h *household) backUpNow(flags ...string) (name string) {
	before := h.backupFiles()
	r := h.try(append(h.backupCommand(relayData), flags...)...)
	made := h.backupsSince(before)

	switch {
	case r.ok && len(made) == 0:
		h.t.Fatalf("the backup succeeded, but is not on the backup disk:\n%s", r.output)
	case h.plugged && len(made) == 0, h.plugged && !r.ok && h.flips == 0:
		h.t.Fatalf("the backup failed:\n%s", r.output)
	case len(made) > 0:
		name = made[0]
		h.recordBackup(name, r.stdout)
	}
	h.auditBackupFiles()
	return name
}

// recordBackup tells the oracle of a new backup. output is what the backup has printed.
func (h *household) recordBackup(name, output string) {
	h.addBackup(name, h.periodOf(name), h.calendar.periodic())
	h.addSavedDiary(name, output)
	h.calendar.made++
}

// onDisks returns the contents of both computers' files, and notes their paths.
func (h *household) onDisks() contents {
	all := make(contents)
	for _, c := range h.computers() {
		for name, content := range h.read(c.dir) {
			all[content] = true
			if !slices.Contains(h.paths[content], name) {
				h.paths[content] = append(h.paths[content], name)
			}
		}
	}
	return all
}
