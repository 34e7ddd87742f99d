package mishaptest

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// content is what the household once wrote into a file. No two have the same size, so the size
// is its name.
type content int

type contents map[content]bool

// without returns the members of c that are in none of the others.
func (c contents) without(others ...contents) contents {
	rest := maps.Clone(c)
	for _, other := range others {
		maps.DeleteFunc(rest, func(member content, _ bool) bool { return other[member] })
	}
	return rest
}

func (c contents) String() string { return fmt.Sprint(slices.Sorted(maps.Keys(c))) }

// oracle knows where Hearth owes a copy of each content. It follows from the manual and from
// what the household did, and is checked by fetching the content with Hearth's commands.
type oracle struct {
	sums    map[content][sha256.Size]byte
	paths   map[content][]string // under which a computer has had it
	offered contents             // to a sync
	named   contents             // by a confirmed plan, so no longer owed anywhere

	restored  contents // current in the backup from which the relay was last restored
	discarded contents // deleted or replaced by somebody, at any time

	onRelay  contents
	damaged  contents // on the relay, by a flipped bit
	current  *state   // of the relay, after the desktop's sync; nil if it is not known
	database int      // counts the databases that were lost
	lineage  int      // the database from which the relay's descends

	backups []*copyOfRelay // those that the household keeps, oldest first
	asides  []*copyOfRelay // the previous data of each restore

	periods map[int]int // the week or month of each lineage's last backup

	// A flipped bit may cost one content in backups and previous data, where it is found late.
	flips    int
	forgiven contents
}

// copyOfRelay is a backup, or the data that a restore has set aside.
type copyOfRelay struct {
	name    string
	lineage int
	holds   contents
	spares  contents // damaged on the relay, so the last backup with them must not go
	state   *state   // nil if it is not known

	period int  // its week or month
	first  bool // it is a weekly or monthly backup
	later  int  // backups of its lineage since
}

func newOracle() oracle {
	return oracle{
		sums: make(map[content][sha256.Size]byte), paths: make(map[content][]string), periods: make(map[int]int),
		offered: contents{}, named: contents{}, onRelay: contents{}, damaged: contents{}, forgiven: contents{},
		discarded: contents{},
	}
}

// addBackup records a backup. It replaces the oldest of the same database, except for the first
// of each recent period if periodic is set.
func (o *oracle) addBackup(name string, period int, periodic bool) {
	made := &copyOfRelay{name: name, lineage: o.lineage, holds: maps.Clone(o.onRelay), spares: contents{}, state: o.current, period: period}
	made.first = periodic && o.periods[o.lineage] != period
	o.periods[o.lineage] = period

	for _, b := range o.backups {
		if b.lineage != o.lineage {
			continue
		}

		b.later++
		for c := range o.damaged {
			if b.holds[c] || b.spares[c] {
				made.spares[c] = true
			}
		}
	}

	o.backups = slices.DeleteFunc(o.backups, func(b *copyOfRelay) bool {
		keptForPeriod := b.first && period-b.period < keptPeriods
		return b.lineage == o.lineage && b.later >= keep && !keptForPeriod
	})
	o.backups = append(o.backups, made)
}

// release records that a confirmed plan has named some contents.
func (h *household) release(named contents) {
	h.note("the plan names %v", named)
	maps.Copy(h.named, named)
}

// watchFiles checks that the relay has whatever a command removes from the computers.
func (h *household) watchFiles(command func()) {
	before := h.onDisks()
	command()

	removed := before.without(h.onDisks(), h.onRelay, h.named)
	if len(removed) > 0 {
		h.note("the computers no longer have %v", removed)
		maps.Copy(h.onRelay, removed)
		h.auditRelay()
	}
}

// survey fetches all that it can from the relay, and returns the owed contents that it cannot.
func (h *household) survey() (missing contents) {
	wanted := make(contents)
	for c := range h.sums {
		wanted[c] = true
	}

	found := h.fetch(h.relay, wanted.without(h.named), h.onRelay.without(h.named))
	missing = h.onRelay.without(found, h.named)
	h.onRelay = found
	h.damaged = h.damaged.without(found)
	return missing
}

func (h *household) auditRelay() {
	h.t.Helper()
	if missing := h.survey(); len(missing) > 0 {
		h.t.Fatalf("LOST: the relay does not return %v", missing)
	}
}

// forgive blames flipped bits for missing contents, and fails if there were too few of those.
func (h *household) forgive(missing contents, where string) {
	h.t.Helper()
	maps.Copy(h.forgiven, missing)
	if len(h.forgiven) > h.flips {
		h.t.Fatalf("LOST: %v not in %s; %d flipped bits do not explain the loss of %v", missing, where, h.flips, h.forgiven)
	}
}

func (h *household) auditBackupFiles() {
	h.t.Helper()
	files := h.backupFiles()
	for _, b := range h.backups {
		if !slices.Contains(files, b.name) {
			h.t.Fatalf("LOST: the backup %s is gone, although the plan keeps it", b.name)
		}
	}
	h.auditPacks()
}

// auditBackups fetches what the backups owe, without the relay's help.
func (h *household) auditBackups() {
	h.t.Helper()
	owed := make(contents)
	for _, b := range h.backups {
		maps.Copy(owed, b.holds)
		maps.Copy(owed, b.spares)
	}

	owed = owed.without(h.named)
	for _, name := range slices.Backward(h.backupFiles()) {
		owed = owed.without(h.fetchBackup(h.path(backupDisk, name), owed))
	}
	h.forgive(owed, "any backup")
}

// auditAsides fetches what only the data from before a restore owes, as the manual describes.
func (h *household) auditAsides() {
	h.t.Helper()
	for _, aside := range h.asides {
		owed := aside.holds.without(h.named, h.onRelay)
		if len(owed) == 0 {
			continue
		}

		dir := h.newName("undo")
		h.check(os.Mkdir(h.path(dir), 0o700))
		h.try("backup", "--data", aside.name, dir) // damage makes it fail, but not stop
		files, _ := filepath.Glob(h.path(dir, "*.backup"))
		encrypted, _ := filepath.Glob(h.path(dir, "*.backup.age"))
		files = append(files, encrypted...)
		if len(files) != 1 {
			h.t.Fatalf("LOST: %s cannot be backed up", aside.name)
		}
		h.forgive(owed.without(h.fetchBackup(files[0], owed)), aside.name)
	}
}

// fetchBackup restores a backup on another computer, and fetches contents from it.
func (h *household) fetchBackup(file string, wanted contents) contents {
	if len(wanted) == 0 {
		return nil
	}

	data := h.newName("restored")
	h.writeFile(data+"/settings.json", []byte(`{"interfaces": ["lo"]}`))
	h.run(h.restoreCommand("--data", data, "--force", file)...)

	r := h.serve(data)
	defer r.stop()
	return h.fetch(r, wanted, wanted)
}
