package backup

import (
	"encoding/hex"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
	"hearth/relay/store/archive"
)

// packCacheName is the file in the data folder that holds the packCache. It has a line for each pack,
// and ends with a checksum like a blob list, because a wrong key would spoil every later backup.
const packCacheName = "backup-packs"

// packCache holds the records of the packs that backups have built and proved in one timeline. Both
// destinations share it. Without it, a backup builds the same packs again, and writes none.
//
// A backup proves a pack when it builds or rereads it. Otherwise it trusts the record, if the cache's
// file has its checksum and the database has the pack's last link.
type packCache struct {
	timeline string
	packs    map[string][]archive.Pack // by directory; each list starts at its stream's first entry
	changed  bool
}

// readPackCache returns the cache of the data folder dir. It is empty if the file is missing,
// damaged or from another timeline.
func readPackCache(dir, timeline string) packCache {
	c := packCache{timeline: timeline, packs: make(map[string][]archive.Pack)}
	data, err := os.ReadFile(filepath.Join(dir, packCacheName))
	if dir == "" || err != nil {
		return c
	}

	usable := true
	_ = readList(data, func(line []byte) { // it visits no line of a damaged file
		var lineTimeline, streamDir string
		var record []byte
		_, scanErr := fmt.Sscanf(string(line), "%q %s %x", &lineTimeline, &streamDir, &record)
		pack, parseErr := archive.ParsePack(record)

		usable = usable && scanErr == nil && parseErr == nil && lineTimeline == timeline
		c.packs[streamDir] = append(c.packs[streamDir], pack)
	})
	if !usable {
		clear(c.packs)
	}
	return c
}

// size returns the bytes of all copies.
func (c *packCache) size() (size uint64) {
	for _, packs := range c.packs {
		for _, p := range packs {
			size += uint64(len(p.Copies)) * uint64(p.Size)
		}
	}
	return size
}

// put adds or replaces a pack. The later packs stay if they continue it.
func (c *packCache) put(dir string, index int, p archive.Pack) {
	c.changed = true
	packs := c.packs[dir]
	if index < len(packs) && packs[index].End == p.End {
		packs[index] = p
		return
	}
	c.packs[dir] = append(packs[:index], p)
}

func (c *packCache) forget(dir string) {
	c.changed = c.changed || len(c.packs[dir]) > 0
	delete(c.packs, dir)
}

// save writes a changed cache to the data folder dir. A failure only slows the next backup.
func (c *packCache) save(dir string) {
	if dir == "" || !c.changed {
		return
	}

	var lines []byte
	for _, streamDir := range slices.Sorted(maps.Keys(c.packs)) {
		for _, p := range c.packs[streamDir] {
			lines = fmt.Appendf(lines, "%q %s %s\n", c.timeline, streamDir, hex.EncodeToString(p.Append(nil)))
		}
	}
	_ = durable.WriteFile(filepath.Join(dir, packCacheName), append(lines, listChecksum(lines)...))
}

// ForgetPacks deletes the records of packs in the data folder dir, also in a temporary file that a
// crash has left. They hold the keys to the streams' packs, so an erasure must call it.
func ForgetPacks(dir string) error {
	files, err := os.ReadDir(dir)
	if err != nil {
		return err
	}

	for _, file := range files {
		if file.Name() != packCacheName && !strings.HasPrefix(file.Name(), "."+packCacheName+".") {
			continue
		}
		if err := appstate.Remove(filepath.Join(dir, file.Name())); err != nil {
			return err
		}
	}
	return nil
}
