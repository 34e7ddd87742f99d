package mishaptest

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// packSteps join each round of a household with incremental backups.
var packSteps = []step{
	{"write the diary", 2, func(h *household) { h.writeDiary(1) }},
	{"flip a bit in a copy of a pack", 1, func(h *household) { h.damagePack(h.flipFile) }},
	{"delete a copy of a pack", 1, func(h *household) { h.damagePack(h.deleteFile) }},
	{"damage the record of packs", 1, (*household).damagePackCache},
	{"kill the relay during a backup", 1, (*household).killBackup},
	{"restore from before a pack", 1, (*household).restoreBeforePack},
	{"repair the diary", 1, (*household).repairDiary},
	{"take the backups over", 1, (*household).takeOver},
}

// backUpWithPacks makes a backup that depends on packs, and returns its name.
func (h *household) backUpWithPacks() string {
	if missing := packEntries - len(h.diary.entries); missing > 0 {
		h.writeDiary(missing)
	}

	const attempts = 3 // the first backup of a month holds all entries, and a real month may end meanwhile
	for range attempts {
		backup := h.backUpNow()
		if h.diary.backups[backup].packed {
			return backup
		}
	}

	h.t.Fatal("no backup depends on packs, so the test would prove nothing")
	return ""
}

func (h *household) flipFile(name string) {
	data, err := os.ReadFile(h.path(name))
	h.check(err)

	offset := h.rand.IntN(len(data))
	h.note("flip a bit at %d of %d in %s", offset, len(data), name)
	h.writeFile(name, flipped(data, offset))
}

func (h *household) deleteFile(name string) {
	h.note("delete %s", name)
	h.check(os.Remove(h.path(name)))
}

// damageCopy damages one copy of a pack, unless the pack has lost a copy already.
func (h *household) damageCopy(p pack, damage func(name string)) {
	name := pick(h, p[:])
	if h.isSound(p[0]) && h.isSound(p[1]) {
		damage(name)
		h.diary.damaged[name] = true
	}
}

// damagePack damages a copy of a pack, which a check must report. Either the damage then stays
// for the next mishaps, or a backup with --reread must mend it.
func (h *household) damagePack(damage func(name string)) {
	backup := h.backUpWithPacks()
	p := pick(h, h.diary.backups[backup].packs)
	h.damageCopy(p, damage)

	// A restore reads the second copy only if the first is damaged.
	restored := h.restoreDiary(backup)
	if !h.isSound(p[0]) && !damagedPackWords.MatchString(restored) {
		h.t.Fatalf("SILENT: the restore does not report the damaged copy of a pack:\n%s", restored)
	}

	// The check runs on another computer, so that the relay does not hear of the damage.
	checked := h.try(h.restoreCommand(h.path(backupDisk, backup), "--dry-run", "--data", h.newName("checker"))...)
	if checked.ok || !damagedPackWords.MatchString(checked.output) {
		h.t.Fatalf("SILENT: the check does not report the damaged copy of a pack:\n%s", checked.output)
	}
	if h.rand.IntN(2) == 0 {
		return
	}

	h.backUpNow("--reread")
	if !h.isSound(p[0]) || !h.isSound(p[1]) {
		h.t.Fatalf("--reread has not mended the pack %v", p)
	}
}

// damagePackCache damages the relay's record of its packs. The next backup must name the same packs.
func (h *household) damagePackCache() {
	before := h.backUpWithPacks()
	pick(h, []func(string){h.flipFile, h.flipFile, h.deleteFile})(packCache)

	after := h.backUpWithPacks()
	if !slices.Equal(h.diary.backups[after].packs, h.diary.backups[before].packs) {
		h.t.Fatalf("%s and %s have the same entries, but other packs", before, after)
	}
	h.restoreDiary(after)
}

// killBackup kills the relay during a backup that stores a new pack. The kill follows the backup's
// partial file, the first new copy, or the finished file, after which the relay prunes.
func (h *household) killBackup() {
	h.backUpNow()
	h.writeDiary(packEntries)

	pattern := pick(h, []string{
		backupDisk + "/.hearth-backup-*.part",
		h.diaryDir() + "/??/[0-9a-f]*",
		backupDisk + "/hearth-*[pe]", // .backup or .age, but not .blobs
	})
	h.note("kill the relay at a new %s", pattern)

	before := h.backupFiles()
	h.killAtNewFile(pattern, func() { h.try(h.backupCommand(relayData)...) })
	h.relay = h.serve(relayData)
	for _, name := range h.backupsSince(before) {
		h.recordBackup(name, "")
		h.restoreDiary(name)
	}
	h.auditBackupFiles()

	h.restoreDiary(h.backUpWithPacks())
}

// killAtNewFile kills the relay as soon as a new file matches a pattern, or else after command.
func (h *household) killAtNewFile(pattern string, command func()) {
	known, err := filepath.Glob(h.path(pattern))
	h.check(err)

	hasNewFile := func() bool {
		names, _ := filepath.Glob(h.path(pattern))
		return slices.ContainsFunc(names, func(name string) bool { return !slices.Contains(known, name) })
	}

	r := h.relay
	ended := make(chan struct{})
	killed := make(chan struct{})
	go func() {
		defer close(killed)
		defer r.cmd.Process.Kill()

		for !hasNewFile() {
			select {
			case <-ended:
				return
			case <-time.After(time.Millisecond):
			}
		}
	}()

	defer func() {
		close(ended)
		<-killed
		r.stop()
	}()
	command()
}

// restoreBeforePack restores an older backup, and writes other entries at the same positions.
// Only the backup that the restore has passed over then names its last pack.
func (h *household) restoreBeforePack() {
	h.backUpWithPacks()
	older := h.backups[len(h.backups)-1]
	h.writeDiary(packEntries)
	passedOver := h.backUpNow()

	h.restore(older)
	h.writeDiary(packEntries)
	for range keep {
		h.backUpNow()
	}

	newest := h.backUpWithPacks()
	if slices.Equal(h.diary.backups[newest].packs, h.diary.backups[passedOver].packs) {
		h.t.Fatalf("%s and %s have other entries, but the same packs", passedOver, newest)
	}
	h.restoreDiary(passedOver)
	h.restoreDiary(newest)
}

// repairDiary damages a packed entry in the database, and a copy of its pack. The repair must lose nothing.
func (h *household) repairDiary() {
	backup := h.backUpWithPacks()
	h.damageCopy(h.diary.backups[backup].packs[0], h.flipFile)
	h.relay.stop()

	const database = relayData + "/hearth.db"
	data, err := os.ReadFile(h.path(database))
	h.check(err)
	text := []byte(h.diary.entries[0] + " ")
	h.writeFile(database, bytes.ReplaceAll(data, text, flipped(text, 0)))

	before := h.asideDirs()
	r := h.try(slices.Concat([]string{"verify", "--repair", "--data", relayData}, h.identity)...)
	usedPack := strings.Contains(r.output, "got entry 1 from "+h.path(mountPoint, backup))
	if !usedPack || !r.ok && h.flips == 0 {
		h.t.Fatalf("the repair has not taken the entry from %s:\n%s", backup, r.output)
	}
	for _, dir := range h.asideDirs() {
		if !slices.Contains(before, dir) {
			h.check(os.RemoveAll(dir))
		}
	}

	h.relay = h.serve(relayData)
	h.wantDiary(relayData, h.diary.entries)
	h.auditRelay()
	h.restoreDiary(h.backUpWithPacks())
}

// takeOver makes the data folder look like a copy on a new computer, which then takes the backup disk over.
func (h *household) takeOver() {
	h.backUpWithPacks()
	h.relay.stop()
	h.deleteFile(folderID)
	h.relay = h.serve(relayData)

	r := h.run("takeover", "--data", relayData)
	if !strings.Contains(r.stdout, h.path(mountPoint)+" now belongs") {
		h.t.Fatalf("the backup disk needed no takeover:\n%s", r.output)
	}
	h.restoreDiary(h.backUpWithPacks())
}
