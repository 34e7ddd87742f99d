package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"hearth/internal/bucket"
	"hearth/internal/retention"
	"hearth/relay/protocol"
	"hearth/relay/store/blobstore"
)

// pruner deletes backups and copies of blobs. Nothing else does, except that a failed backup
// removes what it has just written.
//
// A backup goes only if the owner has named it, or if a newer backup continues the same database and
// has every blob that the relay still lists. Age alone is not enough: after the loss of a database or
// a blob, the schedule would replace the very backups that can repair the loss. A copy of a blob goes
// only when no blob list names it, because incremental backups share the copies.
//
// Each method first reads the marker, which fails unless this data folder owns the destination. A
// copy of the relay, such as a trial restore, therefore cannot delete the original's backups.
type pruner struct {
	dest    destination
	deleted int // backups and copies so far

	identity string // the accepted relay ID if the relay has another ID, or ""

	// full means that a backup needs room. Extra backups then count like those of the schedule, and
	// no backup has just checked the packs that the remaining backups need.
	full bool

	// crowded means that a regular backup needs room. The newest backup then counts toward the plan
	// even if it is an interim backup. Otherwise its extra place could block the schedule for ever.
	crowded bool
}

func (mgr *Manager) newPruner(d destination) *pruner {
	p := &pruner{dest: d}
	if mgr.maker.AcceptedID == nil {
		return p
	}

	accepted := mgr.maker.AcceptedID()
	if accepted != mgr.maker.Relay {
		p.identity = accepted
	}
	return p
}

// pruneBackups deletes the backups of the relay's lineage that a plan does not keep. The marker
// records the plan's periods last, because a full disk may have no room for that before.
func (p *pruner) pruneBackups(ctx context.Context, plan Plan) error {
	m, err := p.dest.readMarker(ctx)
	if err != nil {
		return err
	}

	plan = plan.inherit(m.periods)
	names := p.superseded(m, plan)
	if p.full && len(names) > 0 && p.mayLackPacks(ctx, m.lastOwn()) {
		last := m.lastSelfContained()
		names = slices.DeleteFunc(names, func(name string) bool { return name == last })
	}

	var replaced []string
	for _, e := range m.Backups {
		if e.growth != 0 && slices.Contains(names, e.Name) && !p.isRemnant(ctx, e) {
			replaced = append(replaced, e.Name)
		}
	}

	err = p.deleteBackups(ctx, names, replaced)
	if m.periods == plan.periods() {
		return err
	}

	m, recordErr := p.dest.readMarker(ctx)
	if recordErr == nil {
		m.periods = plan.periods()
		recordErr = p.dest.writeMarker(ctx, m)
	}
	return cmp.Or(err, recordErr)
}

// mayLackPacks reports whether a backup needs packs, and any copy in its blob list may be missing.
func (p *pruner) mayLackPacks(ctx context.Context, e entry) bool {
	if e.PackBytes == 0 {
		return false
	}

	c, err := compare(ctx, p.dest, e.Name, comparison{})
	return err != nil || c.loss != ""
}

// isRemnant reports whether a resized file is the start of a backup, and not a file that the owner
// has put in its place. Without a hash, the entry had no checksum either, and its size may be wrong.
func (p *pruner) isRemnant(ctx context.Context, e entry) bool {
	if e.growth > 0 || e.SHA256 == "" {
		return false
	}

	file, err := p.dest.openFile(ctx, e.Name)
	if err != nil {
		return false
	}
	defer file.Close()

	magic := archiveMagic
	if e.Encrypted {
		magic = ageMagic
	}
	start, err := io.ReadAll(io.LimitReader(file, int64(len(magic))))
	return err == nil && strings.HasPrefix(magic, string(start))
}

// superseded returns the names of the backups that may go, oldest first. It applies the plan to all
// backups, to those that are not damaged, and to those that were also readable. A backup stays if any
// result keeps it. So a faulty backup takes no place of a better backup, and expires with its period.
func (p *pruner) superseded(m marker, plan Plan) (names []string) {
	all := m.own()
	if p.full {
		for i := range all.Backups {
			all.Backups[i].Extra = false
		}
	}
	if p.crowded && len(all.Backups) > 0 {
		all.Backups[len(all.Backups)-1].Interim = false
	}

	intact := all.filter(func(e entry) bool { return !e.Damaged })
	readable := intact.filter(func(e entry) bool { return !e.Unreadable })

	stays := make(map[string]bool)
	for _, view := range []marker{all, intact, readable} {
		gone := expired(view, plan.inherit(m.periods).retention())
		for _, e := range view.Backups {
			stays[e.Name] = stays[e.Name] || !slices.Contains(gone, e.Name)
		}

		if p.identity != "" {
			withKey := view.filter(func(e entry) bool { return e.Identity == p.identity })
			stays[withKey.last().Name] = true
		}
	}

	for _, e := range all.Backups {
		if !stays[e.Name] {
			names = append(names, e.Name)
		}
	}
	return names
}

// expired returns the names of the backups of one lineage that a policy does not keep. While the newest
// lacks streams, there are none. While it lacks blobs, the last backup before each loss stays.
func expired(m marker, policy retention.Policy) (names []string) {
	own := m.Backups
	if len(own) == 0 || len(own[len(own)-1].Lacking) > 0 {
		return nil
	}

	reasons := policy.Select(m.history())
	slices.Reverse(reasons)

	incomplete := own[len(own)-1].LostBlobs > 0
	for i, e := range own {
		if reasons[i] != "" {
			continue
		}

		next := own[i+1]
		sameLoss := next.Loss != 0 && next.Loss == e.Loss // earlier versions record no digest
		if !incomplete || next.LostBlobs == 0 || sameLoss {
			names = append(names, e.Name)
		}
	}
	return names
}

// deleteOthers deletes the named backups of other lineages, or none if a name is of no such backup.
func (p *pruner) deleteOthers(ctx context.Context, names []string) error {
	m, err := p.dest.readMarker(ctx)
	if err != nil {
		return err
	}

	for _, name := range names {
		if !slices.ContainsFunc(m.Backups, func(e entry) bool { return e.Name == name && e.Other }) {
			return fmt.Errorf("nothing was deleted: %q is not a backup of another database", name)
		}
	}
	return p.deleteBackups(ctx, names, nil)
}

// deleteBackups removes the named backups from the marker, and deletes their files, except those in spare.
func (p *pruner) deleteBackups(ctx context.Context, names, spare []string) (err error) {
	if len(names) == 0 {
		return nil
	}

	for _, name := range names {
		if slices.Contains(spare, name) {
			continue
		}

		// The list goes first, because one without a backup would keep its blobs for ever.
		removeErr := p.dest.remove(ctx, name+listSuffix)
		if removeErr == nil {
			removeErr = p.dest.remove(ctx, name)
		}
		if bucket.Retained(removeErr) {
			return removeErr // the later backups are locked for longer
		}
		if removeErr == nil {
			p.deleted++
		}
		err = cmp.Or(err, removeErr)
	}
	if err != nil {
		return err // remaining files stay listed for the next attempt
	}

	m, err := p.dest.readMarker(ctx) // it may have a new owner
	if err != nil {
		return err
	}
	m.Backups = slices.DeleteFunc(m.Backups, func(e entry) bool { return slices.Contains(names, e.Name) })
	return p.dest.writeMarker(ctx, m)
}

// pruneBlobs deletes the copies that neither a blob list nor spare names. made names the new backup,
// if any. It deletes nothing if a list is unreadable. Usually the newest list names all copies, and
// it reads no other.
func (p *pruner) pruneBlobs(ctx context.Context, made string, spare blobstore.Inventory) error {
	copies := p.dest.copies()
	dirs, err := copies.Dirs(ctx)
	if errors.Is(err, blobstore.ErrOffline) {
		return nil // the folder has had no incremental backup
	}
	if err != nil {
		return err
	}

	unlisted := make(map[string]blobstore.Key)
	counts := make(map[string]int)
	for _, dir := range dirs {
		ids, err := copies.List(ctx, dir)
		if err != nil {
			return err
		}
		for _, id := range ids {
			unlisted[listLine(dir, id)] = blobstore.Key{Dir: dir, ID: id}
		}
		counts[dir] = len(ids)
	}

	err = visitBlobs(ctx, spare, func(dir string, b blobstore.Blob) error {
		delete(unlisted, listLine(dir, b.ID))
		return nil
	})
	if err != nil {
		return err
	}

	m, err := p.dest.readMarker(ctx)
	if err != nil {
		return err
	}
	if made != "" && !m.lists(made) { // some servers list new objects late
		return fmt.Errorf("the new backup %s is not listed yet", made)
	}

	release, err := p.dest.lockCopies(ctx)
	if err != nil {
		return err
	}
	defer release()

	if err := p.dropListed(ctx, m, unlisted); err != nil {
		return err
	}

	unused := make(map[string][]protocol.BlobID)
	for _, key := range unlisted {
		unused[key.Dir] = append(unused[key.Dir], key.ID)
	}
	for _, dir := range dirs {
		var deleteErr error
		if ids := unused[dir]; len(ids) == counts[dir] {
			deleteErr = copies.DeleteDir(ctx, dir)
		} else {
			deleteErr = copies.Delete(ctx, dir, ids...)
		}
		if deleteErr == nil {
			p.deleted += len(unused[dir])
		}
		err = cmp.Or(err, deleteErr)
	}
	return err
}

// dropListed removes the lines of all blob lists from unlisted, newest list first. That includes
// the lists of backups that the marker does not know, and fails for a missing list of one that it does.
func (p *pruner) dropListed(ctx context.Context, m marker, unlisted map[string]blobstore.Key) error {
	names, err := p.dest.names(ctx)
	if err != nil {
		return err
	}

	lists := slices.DeleteFunc(names, func(name string) bool {
		return !strings.HasSuffix(name, listSuffix) || strings.HasPrefix(name, "._") // macOS adds those
	})
	for _, e := range m.Backups {
		if e.Incremental {
			lists = append(lists, e.Name+listSuffix)
		}
	}
	slices.SortFunc(lists, func(a, b string) int { return cmp.Or(compareNames(a, b), cmp.Compare(a, b)) })

	for _, name := range slices.Backward(slices.Compact(lists)) {
		if len(unlisted) == 0 {
			break
		}

		data, err := p.dest.readFile(ctx, name)
		if err == nil {
			err = readList(data, func(line []byte) { delete(unlisted, string(line)) })
		}
		if err != nil {
			return fmt.Errorf("reading the blob list %s: %w", name, err)
		}
	}
	return nil
}
