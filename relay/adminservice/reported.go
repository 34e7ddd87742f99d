package adminservice

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/data/appstate"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

const (
	// reportLifetime is how long a report is current. It outlasts one missed report.
	reportLifetime = 3 * admin.ProblemsInterval

	// maxSources limits the data folders whose reports the relay keeps.
	maxSources = 64

	// reportsFile, in the data folder, holds the reports that have [problem.ComputerReport.IfSilent].
	reportsFile = "sync-reports.json"
)

// reportedProblems holds the last report of each other data folder on this computer.
type reportedProblems struct {
	dir string // the relay's data folder

	mu      sync.Mutex
	sources map[string]receivedReport
	saved   []problem.ComputerReport // the content of reportsFile
}

type receivedReport struct {
	problem.ComputerReport
	expires time.Time
}

// loadReports continues with the saved reports. Each source has reportLifetime to report again, so a
// restart neither begins nor ends a problem.
func loadReports(dir string) *reportedProblems {
	r := &reportedProblems{dir: dir, sources: make(map[string]receivedReport)}
	r.saved = appstate.ReadOptional[[]problem.ComputerReport](dir, reportsFile, nil) // a running sync reports again
	for _, saved := range r.saved {
		report, err := problem.ParseComputerReport(saved.Query())
		if err == nil && len(r.sources) < maxSources {
			r.sources[report.Source] = receivedReport{report, time.Now().Add(reportLifetime)}
		}
	}
	return r
}

// NoteProblems records a post to [admin.ProblemsPath], which replaces the last report of its source.
// It fails if there are too many sources.
func (svc *Service) NoteProblems(report problem.ComputerReport) error {
	return svc.reported.note(report)
}

// DismissStoppedSyncs forgets the sources that report a stopped folder or have stopped reporting.
// A sync that still runs returns with its next report.
func (svc *Service) DismissStoppedSyncs() { svc.reported.dismissStopped() }

// massChanges returns an opaque ID for each current mass change on the relay's computer, sorted, and
// at most [problem.MaxMassChanges].
func (svc *Service) massChanges() []string {
	_, reported := svc.reported.current()
	ids := slices.Concat(svc.relay.OwnMassChanges(), reported)
	slices.Sort(ids)
	ids = slices.Compact(ids)
	return ids[:min(len(ids), problem.MaxMassChanges)]
}

func (r *reportedProblems) note(report problem.ComputerReport) error {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.expire()
	if _, known := r.sources[report.Source]; !known && len(r.sources) >= maxSources {
		return cause.WithHint(fmt.Errorf("at most %d data folders can report problems", maxSources), "run hearth status --dismiss-stopped on the relay")
	}
	r.sources[report.Source] = receivedReport{report, time.Now().Add(reportLifetime)}
	r.expire()
	r.save()
	return nil
}

func (r *reportedProblems) dismissStopped() {
	r.mu.Lock()
	defer r.mu.Unlock()

	maps.DeleteFunc(r.sources, func(_ string, report receivedReport) bool {
		return !time.Now().Before(report.expires) || slices.Contains(report.Codes, problem.FolderStopped)
	})
	r.save()
}

// current returns the codes and the mass changes of all sources.
func (r *reportedProblems) current() (codes []admin.ProblemCode, massChanges []string) {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.expire()
	r.save()

	for _, report := range r.sources {
		codes = append(codes, report.Codes...)
		massChanges = append(massChanges, report.MassChanges...)
	}
	return codes, massChanges
}

func (r *reportedProblems) summaries() (list problem.List) {
	codes, _ := r.current()
	for _, code := range problem.ComputerCodes(codes) {
		list = append(list, problem.Summary(code))
	}
	return list
}

// expire applies the silence of each source, and drops the empty reports. The caller holds mu.
func (r *reportedProblems) expire() {
	now := time.Now()
	for source, report := range r.sources {
		if !now.Before(report.expires) {
			report.Codes = report.IfSilent
			report.MassChanges = nil
			r.sources[source] = report
		}
		if len(report.Codes)+len(report.IfSilent) == 0 {
			delete(r.sources, source)
		}
	}
}

// save writes reportsFile if it is out of date. After a failure, as on a full disk, the next call
// tries again. The caller holds mu.
func (r *reportedProblems) save() {
	var lasting []problem.ComputerReport
	for _, source := range slices.Sorted(maps.Keys(r.sources)) {
		if report := r.sources[source]; len(report.IfSilent) > 0 {
			lasting = append(lasting, report.ComputerReport)
		}
	}
	if reflect.DeepEqual(lasting, r.saved) {
		return
	}

	err := appstate.WriteJSON(r.dir, reportsFile, lasting)
	if err == nil {
		r.saved = lasting
	}
}
