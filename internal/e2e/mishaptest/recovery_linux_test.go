package mishaptest

import (
	"os"
	"slices"
	"testing"

	"hearth/internal/testutil/needtest"
)

// recoveryFile is the path of the recovery file within a household's root.
const recoveryFile = "recovery.txt"

// state is the current files of a stream that the recovery file covers.
type state struct {
	stream string
	files  map[string]content
}

// An incremental backup rereads only some blobs, so a flipped bit can last until the fire. It
// then costs at most one file.
func TestFireAfterFlippedBit(t *testing.T) {
	needtest.Env(t, "HEARTH_BIN")

	h := newHousehold(t, 1)
	h.settle()
	h.flipOnBackupDisk()
	h.recoverFromFire()
	t.Logf("the flipped bit cost %v", h.forgiven)
}

// createRecoveryFile encrypts the later backups, and covers the folder.
func (h *household) createRecoveryFile() {
	h.run("recovery", "create", recoveryFile, "--data", relayData, "--yes")
	h.identity = []string{"--recovery-file", recoveryFile}
}

// restoreCommand returns a restore with the recovery file, if the household has one.
func (h *household) restoreCommand(args ...string) []string {
	return slices.Concat([]string{"restore"}, args, h.identity)
}

// wantFiles compares a directory with a state. Only a flipped bit may cost a file.
func (h *household) wantFiles(dir string, want *state, where string) {
	h.t.Helper()
	got := h.read(dir)
	for name, c := range got {
		if want.files[name] != c {
			h.t.Fatalf("%s gives %d as %s, want %d", where, c, name, want.files[name])
		}
	}

	missing := make(contents)
	for name, c := range want.files {
		if got[name] != c {
			missing[c] = true
		}
	}
	h.forgive(missing, where)
}

// getFiles reads the oldest backup whose files the oracle knows, without a relay or a passphrase.
// It still has the files that clean-ups have removed since.
func (h *household) getFiles() {
	i := slices.IndexFunc(h.backups, func(b *copyOfRelay) bool { return b.state != nil })
	if i < 0 {
		return
	}

	b := h.backups[i]
	to := h.newName("files")
	h.check(os.Mkdir(h.path(to), 0o700))
	r := h.try(h.restoreCommand(h.path(backupDisk, b.name), "--to", to, "--stream", b.state.stream)...)
	if !r.ok && h.flips == 0 {
		h.t.Fatalf("%s cannot be read:\n%s", b.name, r.output)
	}
	h.wantFiles(to, b.state, b.name)
}

// recoverFromFire gets the files, their history and the diary back with only the recovery file and
// the backup disk, on which each pack has only one sound copy.
func (h *household) recoverFromFire() {
	if h.identity == nil {
		h.createRecoveryFile()
	}
	h.changeFiles(h.desktop, 3)
	if r := h.sync(h.desktop); !r.ok {
		h.t.Fatalf("the desktop does not sync after the repair:\n%s", r.output)
	}
	if h.incremental {
		h.backUpWithPacks()
	}

	before := h.backupFiles()
	last := h.run(h.backupCommand(relayData)...)
	for _, backup := range h.backupsSince(before) {
		h.addSavedDiary(backup, last.stdout)
		for _, p := range h.diary.backups[backup].packs {
			h.damageCopy(p, h.flipFile)
		}
	}

	h.relay.stop()
	for _, passphrase := range h.streams {
		h.check(os.Remove(h.path(passphrase)))
	}

	c := &computer{dir: h.newName("new"), data: h.newName("new-data")}
	h.writeFile(c.data+"/settings.json", []byte(`{"interfaces": ["lo"]}`))
	h.run(h.restoreCommand("--data", c.data, "--force")...)
	r := h.serve(c.data)
	h.wantDiary(c.data, h.diary.entries)

	h.check(os.Mkdir(h.path(c.dir), 0o700))
	h.try(slices.Concat([]string{"sync", c.dir, "--once", "--stream", h.stream}, c.flags(r), h.identity)...)
	h.wantFiles(c.dir, h.current, "the new computer")

	// Like every reader, it now ignores all files. A forgiven file would make its next sync fail.
	h.writeFile(c.dir+"/.hearthignore.local", []byte("*\n"))
	c.source = r
	h.readers = map[string]*computer{h.stream: c}
	owed := h.onRelay.without(h.named)
	h.forgive(owed.without(h.fetch(r, owed, owed)), "the new computer's history")
}
