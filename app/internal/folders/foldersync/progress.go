package foldersync

import "time"

const progressInterval = 100 * time.Millisecond

// progress keeps the counters of a [Status], and reports it. Bytes count once they have arrived.
type progress struct {
	status          *Status
	notify          func(Status)
	backgroundBytes func() int64 // returns the bytes that the active transfers have completed
	outage          func() error // returns the error with which an active transfer keeps failing, or nil
	reported        time.Time

	settled int64 // bytes of the files that are done
	partial int64 // bytes that the round has moved since
}

// workload is a number of files to send or receive.
type workload struct {
	files           int
	bytes, incoming int64  // of all of them, and of those to receive
	from            string // a computer from which they come
}

// restart begins a new count.
func (p *progress) restart() {
	s := p.status
	s.Earlier += s.Done
	s.EarlierBytes += max(s.DoneBytes, p.settled)
	s.Done = 0
	s.DoneBytes = 0
	p.settled = 0
	p.partial = 0
	p.reported = time.Time{}
	p.expect(workload{})
}

// expect sets the work that remains.
func (p *progress) expect(w workload) {
	s := p.status
	s.Total = s.Done + w.files
	s.TotalBytes = p.settled + w.bytes
	if w.files == 0 && s.Done > 0 { // a finished transfer keeps its direction
		return
	}

	s.From = w.from
	if w.incoming < w.bytes/2 {
		s.From = ""
	}
	s.BothWays = min(w.incoming, w.bytes-w.incoming) > smallFile
}

// noteWaitingDeletions sets the number of files whose deletions wait.
func (p *progress) noteWaitingDeletions(files int) { p.status.WaitingDeletions = files }

// complete counts a file as done.
func (p *progress) complete(bytes int64) {
	p.status.Done = min(p.status.Done+1, p.status.Total)
	p.settled += bytes
	p.partial = max(p.partial-bytes, 0)
}

// advance counts bytes as moved, and reports the progress now and then.
func (p *progress) advance(bytes int64) {
	p.partial += bytes
	if time.Since(p.reported) >= progressInterval {
		p.report(Syncing)
	}
}

func (p *progress) report(phase Phase) {
	s := p.status
	s.Phase = phase
	s.DoneBytes = min(p.settled+p.partial+p.backgroundBytes(), s.TotalBytes)
	p.reported = time.Now()

	shown := *s
	if err := p.outage(); err != nil && phase == Syncing {
		shown.Phase = Retrying
		shown.Err = err
	}
	p.notify(shown)
	s.Downloaded = false
}
