package foldersync

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

func (f *Folder) notify(s Status) {
	if f.options.OnStatus != nil {
		f.options.OnStatus(s)
	}
}

// reportIdle publishes the result of a successful pass.
func (f *Folder) reportIdle() error {
	problems := make(map[string]error)
	err := f.db.outgrown(func(head record) {
		problems[head.Path] = fmt.Errorf("this copy is out of date: on %s, the file is %w", head.Computer, errTooLarge)
	})
	if err != nil {
		return err
	}
	maps.Copy(problems, f.queue.problems)

	f.status.Problems = append(f.foreignNotice(), f.ignore.followed...)
	for _, name := range slices.Sorted(maps.Keys(problems)) {
		err := problems[name]
		if errors.Is(err, errOccupied) || errors.Is(err, errGrowing) && time.Since(f.queue.growing[name]) < growingPatience {
			continue
		}
		f.status.Problems = append(f.status.Problems, newProblem(name, err))
	}
	f.status.Problems = limitUnsent(f.status.Problems, problems)

	f.status.LastSync = time.Now()
	f.progress.report(Idle)
	return nil
}

// foreignNoticeTime is how long a running sync reports that it has skipped foreign entries.
const foreignNoticeTime = 24 * time.Hour

// foreignNotice returns one problem if entries were skipped recently. Its text never changes,
// so a program that keeps writing is announced once.
func (f *Folder) foreignNotice() []Problem {
	if time.Since(f.foreign) > foreignNoticeTime {
		return nil
	}
	return []Problem{{Path: fmt.Sprintf("entries in %q on the relay", f.options.Stream), Message: errForeign.Error(), Skipped: true}}
}

// explainRefusal names a last copy that a refusal has left here. A failed pass lists no problems.
func (f *Folder) explainRefusal(refusal error) error {
	for _, name := range slices.Sorted(maps.Keys(f.queue.problems)) {
		if errors.Is(f.queue.problems[name], errLastCopy) {
			return fmt.Errorf("%q: %w: %w", name, errLastCopy, refusal)
		}
	}
	return refusal
}
