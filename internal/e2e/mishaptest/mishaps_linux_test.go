package mishaptest

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"hearth/internal/testutil/needtest"
)

// step is something that a household does, or that happens to it.
type step struct {
	name  string
	times int // in each round
	do    func(*household)
}

// steps are shuffled into rounds, so that a short test meets every mishap too.
var steps = []step{
	{"import photos", 4, func(h *household) { h.importPhotos(pick(h, h.computers())) }},
	{"change files", 9, func(h *household) { h.changeFiles(pick(h, h.computers()), 3) }},
	{"use a phone with the desktop", 1, func(h *household) { h.usePhone(h.desktop) }},
	{"use a phone with the paused laptop", 1, func(h *household) { h.usePhone(h.laptop) }},
	{"sync", 10, func(h *household) { h.sync(pick(h, h.computers())) }},
	{"back up", 5, (*household).backUp},
	{"get files from a backup", 1, (*household).getFiles},
	{"go back in history", 2, (*household).goBack},
	{"repair", 1, (*household).repair},
	{"tidy up after restores", 1, (*household).tidy},
	{"clean up", 2, (*household).cleanUp},
	{"purge", 1, (*household).purge},
	{"lose the database", 1, (*household).loseDatabase},
	{"run a copy of the data folder", 1, (*household).runCopy},
	{"unplug the backup disk", 1, (*household).unplug},
	{"flip a bit on the relay", 2, (*household).flipOnRelay},
	{"flip a bit on the backup disk", 1, (*household).flipOnBackupDisk},
	{"restore a backup", 2, func(h *household) { h.restore(pick(h, h.backups)) }},
	{"move to a new passphrase", 1, (*household).moveStream},
	{"restore from before a move", 1, (*household).restoreBeforeMove},
	{"leave a directory off everywhere", 1, (*household).leaveOffEverywhere},
	{"move files into a left-off directory", 1, (*household).archive},
	{"move files through an empty directory", 1, (*household).fileScan},
	{"move the folder", 1, (*household).moveFolder},
	{"leave a directory off", 1, (*household).leaveOffLaptop},
	{"ignore and delete a directory", 1, (*household).ignoreAndDelete},
}

// TestMishaps checks that content can be fetched with Hearth's commands, unless a confirmed
// plan has named it, or the test has destroyed every copy. It also checks that the files of a
// restored backup stay current, and that the computers agree. With incremental backups, it checks
// after each backup that pruning has kept both copies of every pack that a backup names.
func TestMishaps(t *testing.T) {
	needtest.Env(t, "HEARTH_BIN")

	seeds := number(t, "HEARTH_MISHAP_SEEDS", 2)
	for seed := 1; seed <= seeds; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			h := newHousehold(t, uint64(seed))
			h.live(number(t, "HEARTH_MISHAP_STEPS", len(h.round())))
		})
	}
}

func number(t *testing.T, variable string, fallback int) int {
	text := os.Getenv(variable)
	if text == "" {
		return fallback
	}

	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("%s is %q, want a positive number", variable, text)
	}
	return n
}

// round returns each step as often as it occurs in a round.
func (h *household) round() (round []step) {
	all := steps
	if h.incremental {
		all = slices.Concat(steps, packSteps)
	}

	for _, s := range all {
		round = append(round, slices.Repeat([]step{s}, s.times)...)
	}
	return round
}

// live takes a number of steps. The household must then be able to get everything in order.
func (h *household) live(count int) {
	var round []step
	for n := range count {
		if len(round) == 0 {
			round = h.round()
			h.rand.Shuffle(len(round), func(i, j int) { round[i], round[j] = round[j], round[i] })
		}

		h.note("== step %d: %s", n+1, round[0].name)
		round[0].do(h)
		round = round[1:]
	}

	h.note("== the end")
	h.auditRelay()
	h.auditBackups()
	h.auditDiaries()
	h.getFiles()
	h.bringBack(h.desktop)
	h.tidy()
	h.eraseOldStreams()
	h.repair()
	h.run("verify", "--data", relayData)
	h.recoverFromFire()
	h.t.Logf("%d contents: %d named by plans, %d on the relay; %d flipped bits, %d lost databases",
		len(h.sums), len(h.named), len(h.onRelay), h.flips, h.database)
}

// importPhotos adds several files, which will share a blob.
func (h *household) importPhotos(c *computer) {
	dir := h.anyDir(c)
	for range 3 + h.rand.IntN(3) {
		h.write(c, dir+"/"+h.newName("photo"))
	}
}

// changeFiles edits, deletes or renames some files.
func (h *household) changeFiles(c *computer, n int) {
	for _, name := range h.someFiles(c, n) {
		switch h.rand.IntN(5) {
		case 0, 1:
			h.write(c, name)
		case 2, 3:
			h.delete(c, name)
		case 4:
			h.rename(c, name, h.anyDir(c))
		}
	}
}

// rename gives a file a new name in a directory.
func (h *household) rename(c *computer, name, dir string) {
	to := dir + "/" + h.newName("renamed")
	h.note("rename %s/%s to %s", c.dir, name, to)
	h.check(os.MkdirAll(h.path(c.dir, dir), 0o700))
	h.check(os.Rename(h.path(c.dir, name), h.path(c.dir, to)))
}

func (h *household) delete(c *computer, name string) {
	h.note("delete %s/%s", c.dir, name)
	h.discard(c, name)
	h.check(os.RemoveAll(h.path(c.dir, name)))
}

// goBack restores a file, a directory or the folder, or undoes a change. Hearth may refuse.
func (h *household) goBack() {
	c := pick(h, h.computers())
	h.sync(c)
	changes := history[change](h, c, ".", "--changes")
	if len(changes) == 0 {
		return
	}

	number := fmt.Sprint(pick(h, changes).Number)
	choices := [][]string{
		{c.dir, "--undo", number, "--yes"},
		{c.dir, "--before", number, "--yes"},
		{c.dir + "/" + h.anyDir(c), "--before", number, "--yes"},
	}
	for _, name := range h.someFiles(c, 1) {
		choices = append(choices, []string{c.dir + "/" + name, "--restore", "1"})
	}
	h.current = nil
	listed := contentsOf(h.listed(c))
	onDisk := contentsOf(h.read(c.dir))
	h.watchFiles(func() { h.try(slices.Concat([]string{"history"}, pick(h, choices), c.flags(h.relay))...) })
	maps.Copy(h.discarded, listed.without(contentsOf(h.listed(c))))
	maps.Copy(h.discarded, onDisk.without(contentsOf(h.read(c.dir))))
}

// earlier returns the contents of the earlier versions whose paths match, as of the desktop's last sync.
func (h *household) earlier(match func(path string) bool) contents {
	all := make(contents)
	for c, paths := range h.paths {
		if (h.onRelay[c] || h.damaged[c]) && slices.ContainsFunc(paths, match) {
			all[c] = true
		}
	}

	for _, change := range history[change](h, h.desktop, ".", "--changes") {
		for _, f := range change.Files {
			if match(f.Path) {
				all[f.Size] = true
			}
		}
	}

	for _, f := range history[file](h, h.desktop, ".") {
		if !f.Deleted {
			delete(all, f.Size)
		}
	}
	return all
}

// cleanUp removes all earlier versions. While it waits for its answer, the laptop makes more.
func (h *household) cleanUp() {
	h.settle()
	h.confirm(func(string) {
		h.release(h.earlier(func(string) bool { return true }))
		h.changeFiles(h.laptop, 4)
		h.sync(h.laptop)
	}, "cleanup", h.desktop.dir, "--data", relayData, "--keep", "0")
	h.auditRelay()
}

// purge deletes a file for good, while the laptop changes others.
func (h *household) purge() {
	for _, name := range h.someFiles(h.desktop, 1) {
		h.sync(h.desktop)
		h.delete(h.desktop, name)
		h.sync(h.desktop)

		isDeleted := func(f file) bool { return f.Path == name && f.Deleted }
		if !slices.ContainsFunc(history[file](h, h.desktop, "."), isDeleted) {
			return // an edit has won
		}

		h.confirm(func(shown string) {
			h.release(h.earlier(func(path string) bool { return strings.Contains(shown, path+"\n") }))
			h.changeFiles(h.laptop, 2)
			h.sync(h.laptop)
		}, "cleanup", h.desktop.dir, "--data", relayData, "--purge", name)
		h.auditRelay()
	}
}

// repair follows Hearth's advice on lost content. Afterwards, both computers must sync.
func (h *household) repair() {
	h.try("verify", "--repair", "--data", relayData)
	h.settle()
	h.auditRelay()

	h.confirm(func(shown string) {
		named := make(contents)
		for c := range h.damaged {
			if slices.ContainsFunc(h.paths[c], func(path string) bool { return strings.Contains(shown, path+" (") }) {
				named[c] = true
			}
		}
		h.release(named.without(h.onDisks()))
	}, "cleanup", h.desktop.dir, "--data", relayData, "--give-up")
	h.auditRelay()

	for _, c := range h.computers() {
		if r := h.sync(c); !r.ok {
			h.t.Fatalf("%s does not sync after the repair:\n%s", c.dir, r.output)
		}
	}
}

// tidy deletes what Hearth keeps after restores and lost databases, as its warnings advise.
func (h *household) tidy() {
	h.auditAsides()
	for _, aside := range h.asides {
		h.check(os.RemoveAll(aside.name))
	}
	h.asides = nil

	h.backUp()
	shown := h.run("backup", "--data", relayData, "--delete-others", "--yes").stdout
	h.backups = slices.DeleteFunc(h.backups, func(b *copyOfRelay) bool { return strings.Contains(shown, b.name) })
	h.auditBackupFiles()
}

// eraseOldStreams erases the streams from before the moves, which must leave the current files.
func (h *household) eraseOldStreams() {
	h.settle()
	h.auditRelay()
	h.release(h.earlier(func(string) bool { return true }))

	streams := h.streamsOf(h.relay)
	h.relay.stop()
	for _, name := range streams {
		if name != h.stream {
			h.run("erase", name, "--data", relayData, "--yes")
		}
	}
	h.relay = h.serve(relayData)
}

// loseDatabase deletes the database. Nobody notices, and the backups go on.
func (h *household) loseDatabase() {
	h.relay.stop()
	files, _ := filepath.Glob(h.path(relayData, "hearth.db*"))
	for _, name := range files {
		h.check(os.Remove(name))
	}

	h.database++
	h.lineage = h.database
	h.diary.entries = nil
	h.onRelay = contents{}
	h.restored = nil
	h.current = nil
	h.damaged = contents{}
	h.relay = h.serve(relayData)

	for range h.rand.IntN(keep + 2) {
		h.backUp()
	}
}

// runCopy runs a copy of the data folder beside the original. Somebody tries things out in it.
func (h *household) runCopy() {
	data := h.newName("trial")
	h.relay.stop()
	h.check(exec.Command("cp", "-a", h.path(relayData), h.path(data)).Run())
	h.relay = h.serve(relayData)
	trial := h.serve(data)
	defer os.RemoveAll(h.path(data))
	defer trial.stop()

	h.importPhotos(h.laptop)
	h.sync(h.laptop)
	h.backUp()

	before := h.backupFiles()
	for range keep + 1 {
		h.try(h.backupCommand(data)...)
	}
	h.try("cleanup", h.desktop.dir, "--data", data, "--keep", "0", "--yes")
	trial.stop()
	h.try("erase", h.stream, "--data", data, "--yes")

	// The copy's backups would hide a loss among the real ones.
	for _, name := range h.backupFiles() {
		if !slices.Contains(before, name) {
			h.check(os.Remove(h.path(backupDisk, name)))
			h.check(os.RemoveAll(h.path(backupDisk, name+".blobs")))
		}
	}
	h.auditBackupFiles()
	h.auditRelay()
}

// unplug unplugs the backup disk for some backups.
func (h *household) unplug() {
	h.check(syscall.Unmount(h.path(mountPoint), 0))
	h.plugged = false

	h.backUp()
	h.changeFiles(h.desktop, 2)
	h.sync(h.desktop)
	h.backUp()
	h.plugIn()
}

// flip flips a bit in one of the newer blobs below a directory, if it has any. It spares the packs.
func (h *household) flip(dir string) {
	const hexDigits = 64 // of a blob's name
	blobs := slices.DeleteFunc(h.walk(dir), func(name string) bool {
		return len(filepath.Base(name)) != hexDigits || h.diary.isPackCopy(dir+"/"+name)
	})
	if len(blobs) == 0 {
		return
	}

	// The names are random, so only this order is the same in every run.
	slices.SortFunc(blobs, func(a, b string) int {
		infoA, _ := os.Stat(h.path(dir, a))
		infoB, _ := os.Stat(h.path(dir, b))
		return infoB.ModTime().Compare(infoA.ModTime())
	})
	h.flipFile(dir + "/" + pick(h, blobs[:min(len(blobs), 8)]))
	h.flips++
}

// flipOnRelay damages a blob, which may cost one content. Then one computer deletes its copy.
func (h *household) flipOnRelay() {
	h.settle()
	h.flip(relayData + "/blobs")
	if h.rand.IntN(2) == 0 {
		h.try("verify", "--data", relayData)
	}

	victims := h.survey()
	h.note("it hit %v", victims)
	if len(victims) > 1 {
		h.t.Fatalf("LOST: one flipped bit cost %v", victims)
	}
	maps.Copy(h.damaged, victims)

	for name, c := range h.read(h.desktop.dir) {
		if victims[c] && h.rand.IntN(3) > 0 {
			h.delete(h.desktop, name)
			h.sync(h.desktop)
			h.sync(h.laptop)
		}
	}
}

func (h *household) flipOnBackupDisk() { h.flip(backupDisk) }

// asideDirs returns the directories in which restores and repairs have left the previous data.
func (h *household) asideDirs() []string {
	dirs, err := filepath.Glob(h.path(relayData, "before-restore-*"))
	h.check(err)
	return dirs
}

// restore restores a backup that the household keeps, also one of a lost database.
func (h *household) restore(b *copyOfRelay) {
	h.relay.stop()

	before := h.asideDirs()
	h.run(h.restoreCommand("--data", relayData, "--force", h.path(mountPoint, b.name))...)
	for _, dir := range h.asideDirs() {
		if !slices.Contains(before, dir) {
			h.asides = append(h.asides, &copyOfRelay{name: dir, holds: h.onRelay})
		}
	}

	h.lineage = b.lineage
	h.diary.entries = h.diary.backups[b.name].entries
	h.onRelay = maps.Clone(b.holds)
	h.current = nil
	h.damaged = contents{}
	h.relay = h.serve(relayData)
	h.wantDiary(relayData, h.diary.entries)
	h.forgive(h.survey(), b.name)
	h.noteRestored()
}

// moveStream moves the folder to a new passphrase. Lost content may prevent that.
func (h *household) moveStream() {
	h.moveDesktop()
	h.sync(h.laptop)
	h.auditRelay()
}

// moveDesktop makes a move that the laptop has yet to follow.
func (h *household) moveDesktop() {
	h.changeFiles(h.desktop, 3)
	name := h.newStream()
	r := h.sync(h.desktop, "--move-to", name, "--passphrase-file", name)
	h.current = nil
	if strings.Contains(r.stdout, "Moved to") {
		h.stream = name
	}
}

// restoreBeforeMove loses the relay after a move, which the laptop may not have followed yet.
func (h *household) restoreBeforeMove() {
	h.backUp()
	h.moveDesktop()
	if h.rand.IntN(2) == 0 {
		h.sync(h.laptop)
	}

	h.restore(h.backups[len(h.backups)-1])
	for _, c := range h.computers() {
		h.write(c, h.anyDir(c)+"/"+h.newName("photo"))
	}
	h.settle()
}

// moveFolder gives the laptop's folder another path.
func (h *household) moveFolder() {
	dir := h.newName("laptop")
	h.check(os.Rename(h.path(h.laptop.dir), h.path(dir)))
	h.laptop.dir = dir
	h.sync(h.laptop)
}
