package foldersync

import "maps"

// lineage is what the history says about a local file that differs from a new head.
type lineage struct {
	descends   bool // the head descends from the base
	nothingNew bool // the head has the content of the last version that it shares with the base
	ancestor   bool // the file equals an ancestor of the head
	applied    bool // an interrupted sync has written that ancestor
	unseen     bool // the file's content was lost when a version replaced it, and has not returned
	joining    bool // the head is older than the join, and has never been applied
}

// readLineage compares l with the history of its path. pulledBefore is the last position that an
// earlier round can have applied, and joined is the position at which the last join ends.
func readLineage(x *index, l local, f fileState, d *descent, pulledBefore, joined uint64) (n lineage, err error) {
	head, base := f.head.Vector, f.base.Vector
	n.descends = head.after(base)

	var common record // the last version that both include
	if n.descends {
		common = f.base
	}

	var replacement vector // of the version that makes the file unseen

	err = x.versions(l.Path, func(v record, seq uint64) error {
		if !head.includes(v.Vector) {
			return nil
		}

		d.add(v)

		if base.includes(v.Vector) && v.Vector.after(common.Vector) {
			common = v
		}

		if seq <= joined {
			n.applied = false // the earlier version was replaced before this computer could write it
		}
		if l.sameContent(v) && !base.includes(v.Vector) {
			n.ancestor = true
			n.applied = seq <= pulledBefore || n.applied
		}

		if v.replacesLost(l.record) && !base.includes(v.Vector) {
			replacement = v.Vector
		} else if l.sameContent(v) && v.Vector.after(replacement) {
			replacement = nil
		}

		if base == nil && maps.Equal(v.Vector, head) {
			n.joining = seq <= joined
		}
		return nil
	})

	n.descends = n.descends && !d.isDisproved()
	n.unseen = replacement != nil
	n.nothingNew = common.Kind != kindNone && f.head.sameContent(common) && !f.head.Restored
	return n, err
}
