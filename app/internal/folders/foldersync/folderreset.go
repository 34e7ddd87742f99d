package foldersync

import (
	"context"
	"time"

	"hearth/internal/data/appstate"
)

// resetFile, in the state directory, holds the time at which this computer last found the relay restored
// or wiped. Like a counter, it is in Unix milliseconds. Later versions have never been missing from the log.
const resetFile = "reset.json"

func (f *Folder) noteReset() error {
	f.lastReset = uint64(time.Now().UnixMilli())
	return appstate.WriteJSON(f.stateDir, resetFile, f.lastReset)
}

// forgetStream empties the index after a restore or a move. The bases stay, and so do the heads that
// no base can bring back.
func (f *Folder) forgetStream() error {
	t, err := openTree(f.options.Dir, f.db.sizeLimit(), nil)
	if err != nil {
		return err
	}
	defer t.root.Close()

	if err := f.db.dropSettledHeads(); err != nil {
		return err
	}

	heads, absent, err := unsyncedHeads(f.db, t, f.stateDir)
	if err != nil {
		return err
	}
	if err := f.db.addFormerHeads(heads); err != nil {
		return err
	}

	f.dropped.add(f.stateDir, absent)
	f.replayed = replaySchedule{}
	f.mass.search = massSearch{}
	f.deletions.forget()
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

	f.dropped.add(f.stateDir, absent)
	return f.db.addFormerHeads(heads)
}

// saveEarlierKeys copies the keys in the start entry to this computer, since a restore can drop that entry.
func (f *Folder) saveEarlierKeys(ctx context.Context) error {
	if f.earlierKeysSaved || len(f.db.earlierNames()) == 0 {
		return nil
	}

	first, err := firstEntry(ctx, f.client)
	if err != nil {
		return err
	}

	err = saveKeys(f.stateDir, f.options.Stream, f.client, first.Keys)
	f.earlierKeysSaved = err == nil
	return err
}
