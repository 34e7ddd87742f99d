package foldersync

import (
	"maps"
	"slices"
	"time"
)

// Phase is a folder's current activity.
type Phase int

// The phases. A pass that finds no work reports only Idle.
const (
	Syncing  Phase = iota
	Idle           // up to date, except for Problems
	Retrying       // the last pass failed with Err
)

// Status is a snapshot of a folder's progress. Its slices are never modified.
type Status struct {
	Phase          Phase
	Done, Total    int // paths checked and to check; both are 0 while the stream is read
	Sent, Received int // changes in the current or last pass
	Err            error

	LastSync  time.Time // end of the last successful pass
	Recovered time.Time // when the relay was last found restored or wiped

	Problems  []Problem // sorted by path
	Conflicts []string  // paths of the conflict copies in the folder, sorted
}

// Problem explains why a path is not synced. Path and Message are untrusted text.
type Problem struct {
	Path, Message string
	Skipped       bool // a link, mount point, special file or oversized file, rather than a failure
}

func (f *Folder) report(phase Phase) {
	f.status.Phase = phase
	if f.options.OnStatus != nil {
		f.options.OnStatus(f.status)
	}
}

// reportIdle publishes the result of a successful pass.
func (f *Folder) reportIdle() (err error) {
	if f.status.Conflicts, err = f.index.conflicts(); err != nil {
		return err
	}
	f.status.Problems = nil
	for _, name := range slices.Sorted(maps.Keys(f.problems)) {
		err := f.problems[name]
		f.status.Problems = append(f.status.Problems, Problem{name, err.Error(), isAny(err, errSymlink, errMount, errSpecial, errTooLarge)})
	}
	f.status.LastSync = time.Now()
	f.report(Idle)
	return nil
}
