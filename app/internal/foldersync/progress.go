package foldersync

import "time"

const progressInterval = 100 * time.Millisecond

// progress keeps the counters of a [Status], and reports it.
type progress struct {
	status   *Status
	notify   func(Status)
	reported time.Time
}

// restart begins a new count.
func (p *progress) restart() {
	s := p.status
	s.Earlier += s.Done
	s.EarlierBytes += s.DoneBytes
	s.From = ""
	s.Done, s.Total = 0, 0
	s.DoneBytes, s.TotalBytes = 0, 0
	p.reported = time.Time{}
}

// expect changes the number of paths and bytes to be done.
func (p *progress) expect(paths int, bytes int64) {
	s := p.status
	s.Total += paths
	s.TotalBytes += bytes
	s.DoneBytes = min(s.DoneBytes, s.TotalBytes)
}

// complete counts paths as done.
func (p *progress) complete(paths int) { p.status.Done = min(p.status.Done+paths, p.status.Total) }

// advance counts bytes as done, and reports the progress now and then.
func (p *progress) advance(bytes int64) {
	p.status.DoneBytes = min(p.status.DoneBytes+bytes, p.status.TotalBytes)
	if time.Since(p.reported) >= progressInterval {
		p.reported = time.Now()
		p.report(Syncing)
	}
}

func (p *progress) report(phase Phase) {
	p.status.Phase = phase
	p.notify(*p.status)
	p.status.Downloaded = false
}
