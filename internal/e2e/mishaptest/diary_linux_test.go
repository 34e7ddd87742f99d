package mishaptest

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
)

// This file holds the diary, a stream that fills packs, and the part of the oracle that tracks it.

const (
	diaryStream = "diary"

	// diaryEntrySize is the size of an entry in bytes. Two entries fit into a pack of 4 MiB.
	diaryEntrySize = 1_400_000

	// packEntries is the number of new entries that make a backup store a new pack.
	packEntries = 3

	// packCache is the file in which the relay records its packs.
	packCache = relayData + "/backup-packs"
)

// diary knows the entries of the diary, and their packs. Only a household with incremental backups has a diary.
type diary struct {
	entries []string              // the names of the relay's entries
	backups map[string]savedDiary // by the backup's name

	dirs    map[string]bool // of each identity that the stream has had
	damaged map[string]bool // the copies that the test has damaged or deleted, until Hearth mends them
}

// savedDiary is the diary in one backup.
type savedDiary struct {
	entries []string
	packs   []pack // in the backup's blob list
	packed  bool   // the backup's file does not hold the entries of the packs
}

// pack holds the paths of a pack's copies within a household's root.
type pack [2]string

func newDiary() diary {
	return diary{backups: make(map[string]savedDiary), dirs: make(map[string]bool), damaged: make(map[string]bool)}
}

// diaryText returns the named entries, one on each line. They compress well.
func diaryText(names []string) string {
	var text strings.Builder
	for _, name := range names {
		text.WriteString(strings.Repeat(name+" ", diaryEntrySize/(len(name)+1)))
		text.WriteString("\n")
	}
	return text.String()
}

// writeDiary appends n entries.
func (h *household) writeDiary(n int) {
	var names []string
	for range n {
		names = append(names, h.newName("diary-entry"))
	}
	h.note("append %v", names)

	cmd := h.command(h.t.Context(), "append", diaryStream, "-", "--data", relayData)
	cmd.Stdin = strings.NewReader(diaryText(names))
	output, err := cmd.CombinedOutput()
	if err != nil {
		h.t.Fatalf("appending to the diary: %v\n%s", err, output)
	}

	if len(h.diary.entries) == 0 {
		h.diary.dirs[h.diaryDir()] = true
	}
	h.diary.entries = slices.Concat(h.diary.entries, names)
}

// diaryDir returns the directory of the diary's packs, as docs/protocol/archive.md specifies it.
func (h *household) diaryDir() string {
	var stream struct{ Identity string }
	output := h.quietly("streams", diaryStream, "--limit", "1", "--json", "--data", relayData).stdout
	h.check(json.Unmarshal([]byte(output), &stream))

	sum := sha256.Sum256([]byte("default/" + diaryStream + "/" + stream.Identity))
	return fmt.Sprintf("%s/backup-blobs/%x", backupDisk, sum[:16])
}

// isPackCopy reports whether a path within the household's root is in a directory of packs.
func (d *diary) isPackCopy(name string) bool { return d.dirs[path.Dir(path.Dir(name))] }

// isSound reports whether a copy exists, and has the hash in its name.
func (h *household) isSound(name string) bool {
	data, err := os.ReadFile(h.path(name))
	return err == nil && fmt.Sprintf("%x", sha256.Sum256(data)) == path.Base(name)
}

// addSavedDiary records the diary in a new backup. output is what the backup has printed.
func (h *household) addSavedDiary(backup, output string) {
	if len(h.diary.entries) == 0 {
		return
	}

	list, err := os.ReadFile(h.path(backupDisk, backup+".blobs"))
	h.check(err)

	var copies []string
	for line := range strings.Lines(string(list)) {
		name := path.Join(backupDisk, "backup-blobs", strings.TrimSpace(line))
		if h.diary.isPackCopy(name) {
			copies = append(copies, name)
		}
	}

	want := (len(h.diary.entries) - 1) / 2
	if len(copies) != 2*want {
		h.t.Fatalf("%s lists %d copies for %d entries, want 2 each of %d packs", backup, len(copies), len(h.diary.entries), want)
	}

	saved := savedDiary{entries: h.diary.entries, packed: strings.Contains(output, "of older entries")}
	for pair := range slices.Chunk(copies, 2) {
		saved.packs = append(saved.packs, pack(pair))
	}
	h.diary.backups[backup] = saved

	for _, name := range copies {
		if _, err := os.Stat(h.path(name)); err != nil {
			h.t.Fatalf("LOST: the new backup %s has left a copy of a pack missing: %v", backup, err)
		}
	}
}

// auditPacks checks both copies of each pack that any backup on the disk names.
func (h *household) auditPacks() {
	h.t.Helper()
	maps.DeleteFunc(h.diary.damaged, func(name string, _ bool) bool { return h.isSound(name) })

	for _, backup := range h.backupFiles() {
		for _, p := range h.diary.backups[backup].packs {
			for _, name := range p {
				if !h.diary.damaged[name] && !h.isSound(name) {
					h.t.Fatalf("LOST: %s names the pack %s, which is gone or damaged", backup, name)
				}
			}
		}
	}
}

// wantDiary compares the diary of a running relay with the named entries.
func (h *household) wantDiary(data string, want []string) {
	h.t.Helper()
	if len(want) == 0 {
		return
	}

	r := h.quietly("read", diaryStream, "--data", data)
	if !r.ok || r.stdout != diaryText(want) {
		stderr := strings.TrimPrefix(r.output, r.stdout)
		h.t.Fatalf("LOST: the diary in %s is not %v; it has %d entries\n%s", data, want, strings.Count(r.stdout, "\n"), stderr)
	}
}

// restoreDiary restores a backup on another computer, and checks its diary. It returns the restore's output.
func (h *household) restoreDiary(backup string) string {
	h.t.Helper()
	data := h.newName("restored")
	defer os.RemoveAll(h.path(data))

	h.writeFile(data+"/settings.json", []byte(`{"interfaces": ["lo"]}`))
	force := fmt.Sprint("--force=", h.flips > 0) // for blobs; a damaged copy of a pack needs no force
	restored := h.run(h.restoreCommand("--data", data, force, h.path(backupDisk, backup))...)

	r := h.serve(data)
	defer r.stop()
	h.wantDiary(data, h.diary.backups[backup].entries)
	return restored.output
}

// auditDiaries checks the relay's diary, and restores each backup that depends on packs.
func (h *household) auditDiaries() {
	h.t.Helper()
	h.wantDiary(relayData, h.diary.entries)
	for _, backup := range h.backupFiles() {
		if h.diary.backups[backup].packed {
			h.restoreDiary(backup)
		}
	}
}
