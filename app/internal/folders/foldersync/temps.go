package foldersync

import (
	"encoding/hex"
	"path"
	"strings"
	"sync"
	"time"
)

// parkedName is the name of a partial download within the directory in which it is parked.
const parkedName = "part"

// pinnedTemps has the base names of the temporary files that this process writes outside a pass,
// such as the uploads of phones. A scan would otherwise delete them as leftovers.
var pinnedTemps sync.Map

// pinTemp protects a temporary file from scans. Call it before creating the file.
func pinTemp(disk string) (release func()) {
	name := path.Base(disk)
	pinnedTemps.Store(name, true)
	return func() { pinnedTemps.Delete(name) }
}

// isLeftover reports whether a base name is that of a temporary file that this process has not pinned.
func isLeftover(name string) bool {
	if !strings.HasPrefix(name, tempPrefix) || name == displacedDir {
		return false
	}
	_, pinned := pinnedTemps.Load(name)
	return !pinned
}

// temps knows the temporary files in a folder.
type temps struct {
	parts   map[string]bool // partial downloads by their path on disk; true if no job writes it
	cleaned bool            // no others are left over
	swept   time.Time       // when the displaced files were last checked
}

// partKey returns the part of the name of a partial download that identifies its content.
func partKey(content hash) string { return partPrefix + hex.EncodeToString(content[:8]) + "-" }

// partName returns the name of the temporary file in which the download of r resumes.
func partName(r record) string {
	id := r.id()
	return partKey(r.contentID()) + hex.EncodeToString(id[:4])
}

// notice adds a partial download that a scan has found.
func (p *temps) notice(disk string) {
	if _, known := p.parts[disk]; !known {
		p.parts[disk] = true
	}
}

// idle returns the partial downloads that no job writes, by their [partKey].
func (p *temps) idle() map[string][]string {
	byKey := make(map[string][]string)
	for disk, idle := range p.parts {
		if name := path.Base(disk); idle {
			key := name[:strings.LastIndex(name, "-")+1]
			byKey[key] = append(byKey[key], disk)
		}
	}
	return byKey
}

// stage is [tree.stagePart], but also continues a download of the content under another name.
func (p *temps) stage(t *tree, version record, target local, earlier []string) *stagedFile {
	temp := path.Join(path.Dir(target.disk), partName(version))
	for _, disk := range earlier {
		if _, err := t.root.Lstat(temp); err == nil {
			break
		}
		if !p.parts[disk] {
			continue
		}

		if info, err := t.root.Lstat(disk); err == nil && info.IsDir() {
			_ = t.root.Rename(path.Join(disk, parkedName), temp) // otherwise the download starts over
		} else {
			_ = t.root.Rename(disk, temp)
		}
		p.remove(t, disk)
	}

	p.parts[temp] = false
	return t.stagePart(version, target)
}

// partSize returns the bytes of a partial download, which may be parked.
func partSize(t *tree, disk string) int64 {
	for _, name := range []string{disk, path.Join(disk, parkedName)} {
		if info, err := t.root.Lstat(name); err == nil && !info.IsDir() {
			return info.Size()
		}
	}
	return 0
}

// park moves a partial download out of a directory that is about to be deleted. Its new
// directory is private, as the old one may have been.
func (p *temps) park(t *tree, disk string) {
	dir := path.Base(disk)
	if t.root.Mkdir(dir, 0o700) == nil {
		p.parts[dir] = true
		_ = t.root.Rename(disk, path.Join(dir, parkedName)) // otherwise the download starts over
	}
	p.remove(t, disk)
}

func (p *temps) remove(t *tree, disk string) {
	_ = t.root.Remove(path.Join(disk, parkedName))
	_ = t.root.Remove(disk) // a leftover only wastes space
	delete(p.parts, disk)
}

// release marks the file of s as idle, if it is a partial download. s is nil for an upload.
func (p *temps) release(s *stagedFile) {
	if s == nil {
		return
	}
	if _, ok := p.parts[s.temp]; ok {
		p.parts[s.temp] = true
	}
}

// reassign gives a partial download to a newer version of its file. The chunks that have kept
// their places need not be fetched again.
func (p *temps) reassign(t *tree, disk string, version record) {
	renamed := path.Join(path.Dir(disk), partName(version))
	if resumable(version) && t.root.Rename(disk, renamed) == nil {
		delete(p.parts, disk)
		p.parts[renamed] = true
	}
}
