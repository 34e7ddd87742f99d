package mishaptest

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// sharedCopy is the kind of the copy of a blob that all incremental backups share.
const sharedCopy = "disk/backup-blobs/ID"

var (
	backupName  = regexp.MustCompile(`hearth-[\w-]+\.backup(\.age)?`)
	damageWords = regexp.MustCompile(`(?i)corrupt|damaged`)

	damagedPackWords = regexp.MustCompile(`(copy of a pack|copies of packs|older entries twice).* (corrupt|damaged)`)

	// A specimen runs nothing in the background, so that each trial is repeatable. It may have no recovery file.
	usualProblems = regexp.MustCompile(`needs attention:( (phone_unserved|backup_unscheduled|uncovered),?)+\n`)
)

// explanations holds the words for a file's damage that name neither the file nor damageWords.
var explanations = map[string]string{
	"key":           "cannot read the folder's key",
	".hearth-sync":  `has no \.hearth-sync`,
	"identity.pem":  "identity_changed",
	"hearth.db":     "database_lost",
	"settings.json": "no backup is scheduled",

	// This damage looks like a move, a copy or an ended pairing, and has the same cure.
	"folder-id":         "hearth takeover",
	"folder-id.json":    "hearth takeover",
	"hearth-owner.json": "hearth takeover",
	"paths":             "at its new path",
	"upstream":          "--relay local",
	"link.json":         "pair again|not linked",
}

// undetectable lists the cases that look like an earlier state or like the owner's own change.
// They may lose what only that file held, but no other copy. The manual names each of them.
var undetectable = map[string][]string{
	"disk/NEWEST":         {"delete"},
	"relay/alerts.json":   {"delete", "flip"},
	"relay/ca-key.pem":    {"delete"},
	"relay/hearth.db-wal": {"delete", "empty", "shorten"},
	"relay/phones.json":   {"delete", "flip"},
}

// trial is the life of a specimen after one damage.
type trial struct {
	*specimen
	damage

	told  string   // all that Hearth has printed
	harms []string // what failed or changed, and so needs an explanation
}

// runTrial runs a subtest, and reports whether it has passed.
func (s *specimen) runTrial(d damage) bool {
	parent := s.t
	defer func() { s.t = parent }()

	return parent.Run(strings.ReplaceAll(d.String(), "/", ":"), func(t *testing.T) {
		s.t = t
		s.journal = nil
		defer func() {
			if t.Failed() {
				t.Log("\n" + strings.Join(s.journal, "\n"))
			}
		}()

		s.putBack()
		if d.data != nil {
			s.writeFile(d.file, d.data)
		} else if d.file != "" {
			s.check(os.Remove(s.path(d.file)))
		}

		tr := &trial{specimen: s, damage: d}
		tr.carryOn()
		tr.auditPack()
		tr.auditExplanation()
	})
}

// carryOn uses each part of the household that depends on the damaged file.
func (tr *trial) carryOn() {
	inBackups := strings.HasPrefix(tr.file, backupDisk)
	inSyncState := strings.HasPrefix(tr.file, "laptop") || strings.Contains(tr.file, "/folders/")
	if inBackups {
		tr.auditFire()
	}

	r := tr.startRelay()
	if r.url != "" {
		if !inBackups {
			tr.useRelay()
		}
		if !inSyncState {
			tr.replaceBackups()
		}
	}
	tr.finish(r)

	if !inSyncState {
		tr.auditGoodCopy()
	}
}

// do runs a command whose failure is a harm.
func (tr *trial) do(args ...string) result {
	r := tr.try(args...)
	tr.told += r.output
	if !r.ok {
		tr.harms = append(tr.harms, args[0]+" fails")
	}
	return r
}

// finish stops a relay or link. Its log counts as told only if it has refused to start.
func (tr *trial) finish(r *relay) {
	r.stop()
	tr.note("log of %s:\n%s", r.data, &r.log)
	if r.cmd.ProcessState.ExitCode() > 1 {
		tr.t.Errorf("CRASH: %s ended with %v", r.data, r.cmd.ProcessState)
	}
	if r.url == "" {
		tr.told += r.log.String()
		tr.harms = append(tr.harms, r.data+" does not start")
	}
}

// isGreen reports whether a computer's status has at most the usual problems.
func (tr *trial) isGreen(c *computer) bool {
	r := tr.try("status", "--check", "--data", c.data)
	tr.told += r.output
	if r.ok || usualProblems.MatchString(r.output) {
		return true
	}

	tr.harms = append(tr.harms, c.data+" has a problem")
	return false
}

func (tr *trial) isDetectable() bool { return !slices.Contains(undetectable[tr.kind], tr.verb) }

func (tr *trial) isInPack() bool { return tr.diary.isPackCopy(tr.file) }

// isIntact reports whether a file below dir is as the specimen has it below savedDir.
func (tr *trial) isIntact(dir, savedDir, name string) bool {
	data, err := os.ReadFile(tr.path(dir, name))
	return err == nil && bytes.Equal(data, tr.files[savedDir+"/"+name].Data)
}

// useRelay reads and syncs. Nothing may be wrong while the status is green.
func (tr *trial) useRelay() {
	link := tr.startLink()
	defer tr.finish(link)

	notes := tr.do("read", "notes", "--data", relayData)
	if !strings.HasPrefix(tr.notes, notes.stdout) {
		tr.t.Errorf("WRONG: the notes are %q", notes.stdout)
	}
	if tr.incremental {
		diary := tr.quietly("read", diaryStream, "--data", relayData)
		if !strings.HasPrefix(diaryText(tr.diary.entries), diary.stdout) {
			tr.t.Error("WRONG: the diary has other entries")
		}
	}
	if args := listCommands[tr.file]; args != nil {
		listing := tr.do(args...).stdout
		if listing != tr.listings[tr.file] && tr.isDetectable() {
			tr.harms = append(tr.harms, args[0]+" has changed")
		}
	}

	agree := tr.exchangePhotos()
	tr.do("verify", "--data", relayData)
	if !tr.isGreen(tr.desktop) {
		return
	}

	if notes.stdout != tr.notes && tr.isDetectable() {
		tr.t.Error("GREEN: notes are missing")
	}
	if !tr.isIntact(relayData, relayData, "identity.pem") {
		tr.t.Error("GREEN: the relay has another identity")
	}
	if !agree && tr.isGreen(tr.laptop) {
		tr.t.Error("SPLIT: the computers differ, and report no problem")
	}
}

// exchangePhotos adds a photo on each computer, syncs, and reports whether the computers agree.
func (tr *trial) exchangePhotos() (agree bool) {
	const rounds = 3 // a sync may report a change only the first time that it skips it

	owed := make(map[*computer]map[string]content)
	for _, c := range tr.computers() {
		tr.write(c, "new on the "+c.dir)
		owed[c] = tr.read(c.dir)
	}

	for i := 0; i < rounds && !agree; i++ {
		tr.do("sync", tr.desktop.dir, "--once", "--data", relayData)
		tr.do("sync", "--all", "--once", "--data", tr.laptop.data)
		agree = maps.Equal(tr.read(tr.desktop.dir), tr.read(tr.laptop.dir))
	}

	for c, files := range owed {
		now := tr.read(c.dir)
		for name, want := range files {
			if now[name] != want {
				tr.t.Errorf("LOST: %s/%s", c.dir, name)
			}
		}
	}
	return agree
}

// replaceBackups makes enough backups to prune all earlier backups. A damaged backup must not
// take the place of an intact backup meanwhile.
func (tr *trial) replaceBackups() {
	best := tr.newest
	if !tr.isIntact(backupDisk, backupDisk, best) {
		best = tr.older
	}

	reread := fmt.Sprint("--reread=", tr.kind == sharedCopy || tr.isInPack()) // other backups check only some copies
	tr.do(tr.backupArgs("--data", relayData, reread)...)
	if !tr.isIntact(backupDisk, backupDisk, best) {
		tr.t.Errorf("LOST: one backup has pruned %s, the newest intact backup", best)
	}

	for range keep - 1 {
		tr.do(tr.backupArgs("--data", relayData)...)
	}
	if tr.file == "" && slices.Contains(tr.backupFiles(), best) {
		tr.t.Error("the backups prune nothing, so the trials would prove nothing")
	}
}

// auditFire restores and gets files before Hearth could notice the damage. Each command must give
// all of the newest backup, or name that backup and the intact one.
func (tr *trial) auditFire() {
	restored, data := tr.restoreTo(backupDisk)
	tr.auditChoice(restored, restored.ok && tr.headsOf(data).covers(tr.backedUp))

	args := tr.restoreCommand(backupDisk, "--to", "rescued", "--stream", tr.stream)
	if tr.identity == nil {
		args = append(args, "--passphrase-file", tr.stream)
	}
	rescued := tr.do(args...)
	tr.auditChoice(rescued, rescued.ok && maps.Equal(tr.read("rescued"), tr.backedUpPhotos))
}

func (tr *trial) auditChoice(r result, complete bool) {
	switch {
	case complete, r.ok && !tr.isDetectable():
	case tr.kind == sharedCopy && !r.ok:
	case tr.kind != "disk/NEWEST":
		tr.t.Errorf("HIDDEN: the newest backup is intact, but was not restored:\n%s", r.output)
	case !strings.Contains(r.output, tr.newest) || !strings.Contains(r.output, tr.older):
		tr.t.Errorf("SILENT: the restore does not name the damaged and the intact backup:\n%s", r.output)
	}
}

// restoreTo restores into a new data folder. It fails if a blob is missing or damaged.
func (tr *trial) restoreTo(source string) (r result, data string) {
	data = tr.newName("restored")
	return tr.do(tr.restoreCommand(source, "--data", data)...), data
}

// auditGoodCopy checks that some backup still has all that was backed up before the damage, and
// that a restore which gives less names that backup.
func (tr *trial) auditGoodCopy() {
	encrypted := tr.identity != nil
	hasKey := func(data string) bool { return !encrypted || tr.isIntact(data, relayData, "identity.pem") }

	chosen, data := tr.restoreTo(backupDisk)
	complete := chosen.ok && tr.headsOf(data).covers(tr.backedUp)
	if complete && hasKey(data) {
		return
	}

	for _, name := range slices.Backward(tr.backupFiles()) {
		r, data := tr.restoreTo(backupDisk + "/" + name)
		isGood := r.ok && tr.headsOf(data).covers(tr.backedUp) && hasKey(data)
		if isGood && (complete || strings.Contains(chosen.output, name)) {
			return
		}
	}
	tr.t.Error("LOST: the restore neither uses nor names a backup with all earlier data and the identity key")
}

// auditPack checks that the backups have mended and reported a damaged copy of the pack, and that
// damage to the record of packs was harmless.
func (tr *trial) auditPack() {
	if !tr.isInPack() && tr.file != packCache {
		return
	}

	if !tr.isSound(tr.pack[0]) || !tr.isSound(tr.pack[1]) {
		tr.t.Error("LOST: the pack does not have two sound copies after the backups")
	}
	if tr.isInPack() && !damagedPackWords.MatchString(tr.told) {
		tr.t.Error("SILENT: no message names the damaged copy of the pack")
	}
	if tr.file == packCache && len(tr.harms) > 0 {
		tr.t.Errorf("the record of packs is only a cache, but %s", strings.Join(tr.harms, ", "))
	}
}

// auditExplanation checks that Hearth has named the cause of any harm.
func (tr *trial) auditExplanation() {
	if len(tr.harms) == 0 {
		tr.t.Log("no command has failed")
		return
	}

	slices.Sort(tr.harms)
	harms := strings.Join(slices.Compact(tr.harms), ", ")
	if tr.file == "" {
		tr.t.Fatalf("without any damage, %s", harms)
	}

	words, ok := explanations[path.Base(tr.kind)]
	for line := range strings.Lines(strings.ReplaceAll(tr.told, tr.root, "")) {
		explained := ok && regexp.MustCompile(words).MatchString(line)
		if explained || damageWords.MatchString(line) || strings.Contains(line, tr.file) {
			tr.t.Logf("%s: %s", harms, strings.TrimSpace(line))
			return
		}
	}
	tr.t.Errorf("UNNAMED: %s, and no message says why", harms)
}
