package foldersync

import "context"

// forgetStream empties the index after a restore or a move. The bases stay, and so do the heads that
// no base can bring back.
func (f *Folder) forgetStream() error {
	t, err := openTree(f.options.Dir, f.db.sizeLimit(), nil)
	if err != nil {
		return err
	}
	defer t.root.Close()

	heads, absent, err := unsyncedHeads(f.db, t)
	if err != nil {
		return err
	}
	if err := f.db.addFormerHeads(heads); err != nil {
		return err
	}

	f.dropped.add(f.state, absent)
	f.replayed = replaySchedule{}
	return f.db.forgetStream()
}

// keepLost remembers and reports the heads that a repeated move cannot copy. They must not stop
// that move, because giving them up needs a computer that still syncs the earlier stream.
func (f *Folder) keepLost(lost []record) error {
	var heads []formerHead
	var absent []record
	for _, head := range lost {
		state, err := f.db.file(head.Path)
		if err != nil {
			return err
		}
		if !state.base.Vector.includes(head.Vector) {
			heads = append(heads, formerHead{Versions: []record{head}})
			absent = append(absent, head)
		}
	}

	f.dropped.add(f.state, absent)
	return f.db.addFormerHeads(heads)
}

// saveEarlierKeys copies the keys in the start entry to this computer, since a restore can drop that entry.
func (f *Folder) saveEarlierKeys(ctx context.Context) error {
	if f.keysSaved || len(f.db.earlierNames()) == 0 {
		return nil
	}

	first, err := firstEntry(ctx, f.client)
	if err != nil {
		return err
	}

	err = saveKeys(f.state, f.options.Stream, f.client, first.Keys)
	f.keysSaved = err == nil
	return err
}
