package mishaptest

import (
	"maps"
	"regexp"
	"strings"
)

// This file holds the part of the oracle that knows which files must be current. A file in the
// history is not enough, because the next clean-up removes it.

// sentChanges matches the summary of a sync that has changed the relay.
var sentChanges = regexp.MustCompile(`[1-9]\d* changes? sent`)

// listed returns the folder's current files as of a computer's last sync, also the left-off files.
func (h *household) listed(c *computer) map[string]content {
	files := make(map[string]content)
	for _, f := range history[file](h, c, ".") {
		if !f.Deleted {
			files[f.Path] = f.Size
		}
	}
	return files
}

func contentsOf(files map[string]content) contents {
	all := make(contents)
	for _, c := range files {
		all[c] = true
	}
	return all
}

// leavesOff reports whether a file is in the directory that the computer leaves off.
func (c *computer) leavesOff(name string) bool { return strings.HasPrefix(name, c.off+"/") }

// folderOf returns the files on a computer's disk, and the listed files of its left-off directory.
func (h *household) folderOf(c *computer) map[string]content {
	files := h.read(c.dir)
	if c.off == "" {
		return files
	}

	maps.DeleteFunc(files, func(name string, _ content) bool { return c.leavesOff(name) })
	for name, content := range h.listed(c) {
		if c.leavesOff(name) {
			files[name] = content
		}
	}
	return files
}

// discard records that somebody is about to delete or replace a file or a directory.
func (h *household) discard(c *computer, path string) {
	for name, content := range h.read(c.dir) {
		if name == path || strings.HasPrefix(name, path+"/") {
			h.discarded[content] = true
		}
	}
}

// noteRestored records the current files of a relay that no computer has synced with since its restore.
func (h *household) noteRestored() {
	h.restored = contents{}
	for _, stream := range h.streamsOf(h.relay) {
		if reader := h.reader(h.relay, stream); reader != nil { // the oldest counts, since a move can fail
			h.restored = contentsOf(h.listed(reader))
		}
	}

	maps.DeleteFunc(h.restored, func(c content, _ bool) bool { return !h.onRelay[c] })
	h.note("the restore has made %v current", h.restored)
}

// settle syncs until each computer has seen the other's changes. If both report success, they must
// agree, and the folder must hold the restored files.
func (h *household) settle() {
	h.t.Helper()
	const maxSyncs = 8 // a conflict after a move takes five

	var last result
	for n := range maxSyncs {
		r := h.sync([]*computer{h.laptop, h.desktop}[n%2])
		if n >= 2 && (!r.ok || !last.ok) {
			return
		}
		if n >= 2 && !sentChanges.MatchString(r.stdout) {
			h.auditAgreement(last.output + r.output)
			h.auditRestored()
			return
		}
		last = r
	}
	h.t.Fatal("the computers keep sending changes")
}

// auditAgreement compares the computers' files, except for those that are left off or reported.
func (h *household) auditAgreement(reported string) {
	h.t.Helper()
	desktop := h.read(h.desktop.dir)
	laptop := h.read(h.laptop.dir)
	for _, files := range []map[string]content{desktop, laptop} {
		for name := range files {
			exempt := h.desktop.leavesOff(name) || h.laptop.leavesOff(name) || strings.Contains(reported, name+": ")
			if desktop[name] != laptop[name] && !exempt {
				h.t.Fatalf("SPLIT: %s is %d on the desktop and %d on the laptop", name, desktop[name], laptop[name])
			}
		}
	}
}

// auditRestored checks that each restored file that nobody has discarded is current, under any name.
func (h *household) auditRestored() {
	h.t.Helper()
	missing := h.restored.without(h.discarded, h.named, h.damaged, h.onDisks())
	if len(missing) > 0 && h.desktop.off == h.laptop.off {
		missing = missing.without(contentsOf(h.folderOf(h.desktop)))
	}
	if len(missing) > 0 {
		h.t.Fatalf("LOST: %v were current in the restored backup, and have left the folder although nobody deleted them", missing)
	}
}
