package foldermanager

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/cause"
	"hearth/internal/data/appstate"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
)

// problemsFile, in a folder's state directory, holds its problems as of the last sync.
const problemsFile = "problems.json"

// massChangeAge is how long a saved mass change counts. Without a window, nobody can dismiss it.
const massChangeAge = 12 * time.Hour

// outageFile, in a folder's state directory, holds the time of the first [RecordOutage] since the last sync.
const outageFile = "outage.json"

// outageGrace covers a restart of the relay, and a network that is not up after a sleep.
const outageGrace = 15 * time.Minute

// savedProblem is an element of problemsFile. Only a mass change has Found.
type savedProblem struct {
	admin.Problem
	Found int64 `json:"found,omitempty"` // when it was first saved, in Unix seconds
}

// RecordStatus saves what a status says about the folder at dir, for [Problems].
func RecordStatus(state, dir string, s foldersync.Status) {
	switch {
	case s.Phase == foldersync.Syncing && !s.Downloaded, IsOffline(s.Err):
	case errors.Is(s.Err, foldersync.ErrInUse) && foldersync.IsSyncing(state):
	case s.Phase == foldersync.Retrying:
		RecordFailure(state, dir, s)
	default:
		f := computer.Folder{Dir: dir, Problems: convertProblems(s.Problems), Conflicts: namedConflicts(s.Conflicts), MassChanges: s.MassChanges, Dropped: s.Dropped}
		saveProblems(state, problem.OfFolder(f))
		clearOutage(state)
	}
}

// RecordOutage saves that a sync has found the relay out of reach. That becomes a failure
// only if it happens again after outageGrace. A single outage would otherwise last until the next cron job.
func RecordOutage(state, dir string, err error) {
	first := appstate.ReadOptional[time.Time](state, outageFile, nil)
	if first.IsZero() {
		_ = appstate.WriteJSON(state, outageFile, time.Now()) // the next outage tries again
	} else if time.Since(first).Abs() >= outageGrace {
		const advice = "start the relay. If its address has changed, stop the sync, run hearth sync DIR --once --relay URL, and start the sync again"
		RecordFailure(state, dir, foldersync.Status{Err: cause.WithHint(err, advice)})
	}
}

func clearOutage(state string) {
	_ = appstate.Remove(filepath.Join(state, outageFile)) // the next status tries again
}

// recordPause ends a folder's problems. Its mass changes stay saved, or they would be new after the pause.
func recordPause(state string) {
	var changes problem.List
	for _, p := range readProblems(state) {
		if p.Code == problem.MassChange {
			changes = append(changes, p.Problem)
		}
	}
	saveProblems(state, changes)
	clearOutage(state)
	_ = clearExpected(state) // the mark has no effect during the pause
}

// RecordFailure saves that s.Err has stopped the folder at dir, until a sync succeeds.
func RecordFailure(state, dir string, s foldersync.Status) {
	f := computer.Folder{
		Dir: dir, State: computer.FolderFailed, Message: cause.Text(s.Err),
		MassChanges: s.MassChanges, Dropped: s.Dropped, NeedsSpace: needsSpace(s.Err),
		ProxyLimit: cause.Of(s.Err) == cause.ProxyLimit,
	}
	list := problem.OfFolder(f)

	// A failure says nothing about the files that were lost before.
	var losses problem.List
	for _, p := range readProblems(state) {
		isLoss := p.Code == problem.FilesDropped || p.Code == problem.MassChange
		if isLoss && !list.Has(p.Code) {
			losses = append(losses, p.Problem)
		}
	}
	saveProblems(state, list.With(losses))
}

// savedProblems returns a folder's problems as of its last sync, without the expired mass changes.
func savedProblems(state string) (list problem.List) {
	for _, p := range readProblems(state) {
		if p.Code != problem.MassChange || time.Since(time.Unix(p.Found, 0)).Abs() < massChangeAge {
			list = append(list, p.Problem)
		}
	}
	return list
}

func readProblems(state string) []savedProblem {
	info, err := os.Stat(filepath.Join(state, problemsFile))
	if err != nil {
		return nil
	}

	saved := appstate.ReadOptional[[]savedProblem](state, problemsFile, nil)
	for i, p := range saved {
		if p.Code == problem.MassChange && p.Found == 0 { // saved by release 0.5
			saved[i].Found = info.ModTime().Unix()
		}
	}
	return saved
}

// saveProblems replaces a folder's saved problems. A mass change keeps its age.
func saveProblems(state string, list problem.List) {
	before := readProblems(state)

	var saved []savedProblem
	for _, p := range list {
		next := savedProblem{Problem: p}
		if p.Code == problem.MassChange {
			next.Found = firstFound(before, p)
		}
		saved = append(saved, next)
	}
	if !slices.Equal(saved, before) {
		_ = appstate.WriteJSON(state, problemsFile, saved) // the next status tries again
	}
}

// firstFound returns the time of a mass change in saved, or else the current time.
func firstFound(saved []savedProblem, change admin.Problem) int64 {
	for _, p := range saved {
		same := p.MassChangeID == change.MassChangeID
		if p.MassChangeID == "" { // saved by release 0.5; the hint has the number of the change
			same = p.Code == problem.MassChange && strings.HasPrefix(change.Hint, p.Hint)
		}
		if same {
			return p.Found
		}
	}
	return time.Now().Unix()
}
