package foldersync

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"hearth/internal/base/escape"
)

func (f *Folder) notify(s Status) {
	if f.options.OnStatus != nil {
		f.options.OnStatus(s)
	}
}

// reportResult publishes the result of a successful pass.
func (f *Folder) reportResult() error {
	problems := make(map[string]error)
	err := f.db.outgrown(func(head record) {
		problems[head.Path] = fmt.Errorf("this copy is out of date: on %s, the file is %w", head.Computer, errTooLarge)
	})
	if err != nil {
		return err
	}
	maps.Copy(problems, f.queue.problems)

	f.status.Problems = slices.Concat(f.blockedNotices(), f.foreignNotice(), f.ignore.keptNotices(), f.ignore.followedRenames)
	byNoticePath := func(a, b string) int {
		return cmp.Or(cmp.Compare(noticePath(a, problems[a]), noticePath(b, problems[b])), cmp.Compare(a, b))
	}
	for _, name := range slices.SortedFunc(maps.Keys(problems), byNoticePath) {
		err := problems[name]
		beingCopied := errors.Is(err, errGrowing) && time.Since(f.queue.growing[name]) < growingPatience
		awaitsTransfer := errors.Is(err, errRenaming) && f.isBusy()
		if isAny(err, errOccupied, errRemoving) || beingCopied || awaitsTransfer {
			continue
		}
		f.status.Problems = append(f.status.Problems, newProblem(name, err))
	}
	f.status.Problems = limitUnsent(f.status.Problems, problems)

	f.status.Warning, err = f.windows.warning(f.db)
	if err != nil {
		return err
	}
	f.status.Closed, err = f.closings.notice(f.db)
	if err != nil {
		return err
	}
	f.status.Dropped, err = f.dropped.warning(f.stateDir, f.db)
	if err != nil {
		return err
	}

	if f.removals.isWaiting() && !f.isBusy() {
		f.progress.expect(workload{files: len(f.removals.waiting)})
	}
	if f.isBusy() || f.removals.isWaiting() {
		f.progress.report(Syncing)
		return nil
	}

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
			return fmt.Errorf("%s: %w: %w", escape.Quote(name), errLastCopy, refusal)
		}
	}
	return refusal
}

// blockedNotices returns one problem for all files that do not fit, and one for the large files that wait.
func (f *Folder) blockedNotices() (notices []Problem) {
	var unfit, waiting int
	var needed, waitingBytes int64
	for _, t := range f.queue.waiting {
		switch {
		case errors.Is(t.blocked, errNoSpace):
			unfit++
			needed += t.need
		case errors.Is(t.blocked, errWaitMetered):
			waiting++
			waitingBytes += t.size
		}
	}

	if unfit > 0 {
		missing := needed - f.transfers.roomAt(f.options.Dir)
		message := fmt.Sprintf("this disk lacks %s for %s, which %s not downloaded",
			humanize.Bytes(roundUp(max(missing, 1))), english.Plural(unfit, "file", ""), english.PluralWord(unfit, "is", "are"))
		notices = append(notices, Problem{Path: ".", Message: message, NoSpace: true})
	}

	if waiting > 0 {
		message := fmt.Sprintf("%s (%s) %s until this computer is on the home network",
			english.Plural(waiting, "large file", ""), humanize.Bytes(uint64(waitingBytes)), english.PluralWord(waiting, "waits", "wait"))
		notices = append(notices, Problem{Path: ".", Message: message, Skipped: true, WaitsMetered: true})
	}
	return notices
}

// roundUp rounds n up to two digits and whole megabytes, so that a notice does not change with each write to the disk.
func roundUp(n int64) uint64 {
	step := int64(1e6)
	for n > 100*step {
		step *= 10
	}
	return uint64((n + step - 1) / step * step)
}
