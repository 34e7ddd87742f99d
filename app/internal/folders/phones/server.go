// Package phones serves a computer's synced folders to phones, as a page and as WebDAV.
//
// A [Store] edits phones.json from any process. One [Server] per data folder follows that file.
package phones

import (
	"context"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/wake"
	"hearth/internal/data/appstate"
	"hearth/relay/admin/computer"
	"hearth/relay/datafolder"
)

const (
	// pollInterval is how often the server looks for an edit by another process. Each request
	// looks too, and an edit waits for the result.
	pollInterval = 500 * time.Millisecond

	// refreshInterval is how often it reads the settings and networks, and retries a busy port.
	refreshInterval = 5 * time.Second
)

// Server listens while a phone exists and no other process serves the data folder. An open listener
// outlasts the last phone by [revocationLifetime].
type Server struct {
	*Store
	stop func()
	page atomic.Pointer[page] // the latest listener's page
	seen *seenStore           // set before the first listener starts

	// Used only by run.
	listener  *listener // nil unless listening
	refreshed time.Time
	endpoint  endpoint // the endpoint at the time refreshed
	current   status
	published status
	reported  map[string][]computer.PhoneProblem // by phone ID; see report

	mu             sync.Mutex
	owner          string // the data folder's ID, once needed
	storedRegistry *registry
	active         *registry            // without the phones of another data folder
	grants         map[string]grant     // by phone ID
	lastRequests   map[string]time.Time // by phone ID
	failures       map[string]failure   // by phone ID
	refused        refusedAddress
	revocations    []revocation
}

// grant lasts until its phone is revoked or loses a right.
type grant struct {
	phone *phone
	ctx   context.Context
	end   context.CancelFunc
}

// Start starts a server in the background. onProblem receives each new problem once, and
// [Store.Phones] returns the current problems to any process. The caller must call Close.
func Start(data string, onProblem func(Problem)) *Server {
	s := &Server{Store: &Store{data: data, changed: make(chan struct{}, 1)}}
	s.grants = make(map[string]grant)
	s.lastRequests = make(map[string]time.Time)
	s.failures = make(map[string]failure)

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { s.run(ctx, onProblem) })
	s.stop = func() {
		cancel()
		running.Wait()
	}
	return s
}

// Close ends all requests and waits for them. Another process can then serve the phones.
func (s *Server) Close() { s.stop() }

func (s *Server) run(ctx context.Context, onProblem func(Problem)) {
	lock := flock.New(filepath.Join(s.data, serverLock), flock.SetPermissions(0o600))
	defer lock.Close()

	for {
		if locked, _ := lock.TryLock(); locked { // the data folder may not exist yet
			break
		}
		if !s.sleep(ctx, pollInterval) {
			return
		}
	}

	stopWatching, watching := watchEdits(s.data, s.changed)
	defer stopWatching()

	go newSweeper(s.data).run(ctx) // Close does not wait for it, because a folder's disk can hang

	saved := s.status()
	maps.Copy(s.lastRequests, saved.LastRequests)
	maps.Copy(s.failures, saved.Failures)
	s.seen = openSeenStore(s.data)
	defer s.seen.save()
	defer s.publish()
	defer s.stopListening()

	for {
		before := s.current.Problem
		refreshed := s.step(ctx)
		st := s.publish()
		s.seen.saveIfDue(time.Now())

		switch problem := s.current.Problem; {
		case problem != "" && problem != before:
			onProblem(Problem{Kind: computer.PhoneUnserved, Text: problem})
		case problem == "" && refreshed:
			s.report(st, onProblem)
		}

		interval := pollInterval
		if watching && s.listener == nil && s.current.Problem == "" { // there is no phone
			interval = refreshInterval
		}
		if !s.sleep(ctx, interval) {
			return
		}
	}
}

// sleep waits for the next step, and reports whether there is one.
func (s *Server) sleep(ctx context.Context, interval time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-s.changed:
	case <-wake.Aligned(interval):
	}
	return ctx.Err() == nil
}

// step makes the listener match the phones, the settings and the networks. It reports whether it
// has read the settings and the networks.
func (s *Server) step(ctx context.Context) (refreshed bool) {
	reg, err := s.reload()
	if err == nil {
		s.seen.dropRevoked(reg)
	}

	revoked := s.recentRevocations()
	switch {
	case err != nil || len(reg.Phones)+len(revoked) == 0:
		s.stopListening()
	case reg.version != s.current.Version || time.Since(s.refreshed) >= refreshInterval:
		s.refreshed = time.Now()
		err = s.refresh(ctx, reg, revoked)
		if len(reg.Phones) == 0 {
			err = nil // no phone is unserved
		}
		refreshed = true
	default:
		return false
	}

	program, _ := os.Executable() // without it, the reader names its own
	s.current = status{Version: reg.version, Program: program, running: true}
	if s.listener != nil {
		s.current.Port = s.listener.port
	}
	if err != nil {
		s.current.Problem = unservedProblem(err)
	}
	return refreshed
}

// refresh starts or updates the listener. Invalid settings leave a running one as it is.
func (s *Server) refresh(ctx context.Context, reg *registry, revoked []revocation) error {
	e, err := readEndpoint(s.data)
	if err != nil {
		return err
	}

	if s.listener != nil && !reflect.DeepEqual(s.listener.settings, e.Phones) {
		s.stopListening()
	}
	if s.listener == nil {
		if len(reg.Phones) == 0 {
			return nil // a revocation opens no port
		}
		if s.listener, err = s.listen(ctx, e, reg.Phones[0].Owner); err != nil {
			return err
		}
	}

	s.endpoint = e
	s.listener.update(e, reg, revoked)
	return nil
}

func (s *Server) stopListening() {
	if s.listener != nil {
		s.listener.close()
		s.listener = nil
	}
}

// reload returns the current phones, and ends the grants that no longer hold. After an error
// there are none.
func (s *Server) reload() (*registry, error) {
	s.mu.Lock()
	defer s.mu.Unlock()

	read, err := readRegistry(s.data, s.storedRegistry)
	if err == nil && read == s.storedRegistry {
		return s.active, nil
	}
	if err == nil && len(read.Phones) > 0 && s.owner == "" {
		s.owner, err = datafolder.FolderID(s.data)
	}

	s.storedRegistry = nil
	s.active = new(registry)
	if err == nil {
		s.storedRegistry = read
		*s.active = *read
		s.active.Phones = slices.DeleteFunc(slices.Clone(read.Phones), func(p *phone) bool { return p.Owner != s.owner })
	}

	former := s.grants
	s.grants = make(map[string]grant)
	for _, p := range s.active.Phones {
		g, ok := former[p.ID]
		if ok && p.Code != "" && p.Code != g.phone.Code {
			delete(s.failures, p.ID) // a new code dismisses it
		}
		if ok && p.covers(g.phone) {
			delete(former, p.ID)
		} else {
			g.ctx, g.end = context.WithCancel(context.Background())
		}
		g.phone = p
		s.grants[p.ID] = g
	}
	for id, g := range former {
		g.end()
		delete(s.failures, id)
		if _, remains := s.grants[id]; !remains && err == nil {
			s.revocations = append(s.revocations, newRevocation(g.phone))
		}
		if p := s.page.Load(); p != nil {
			go p.dropUploads(id) // it may wait for the requests that have just ended
		}
	}
	return s.active, err
}

// enter records a request, and returns its phone's grant unless a newer edit has ended it.
func (s *Server) enter(p *phone) (g grant, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.lastRequests[p.ID] = currentMinute()
	g, ok = s.grants[p.ID]
	return g, ok && g.phone.covers(p)
}

// seenBy returns the versions that the app behind an authenticated request has, or nil for a cookie.
func (s *Server) seenBy(g grant, r *http.Request) *foldersync.Seen {
	_, password, ok := r.BasicAuth()
	if !ok {
		return nil
	}
	return s.seen.of(g.phone.ID, passwordDigest(password))
}

// snapshot returns the current status.
func (s *Server) snapshot() status {
	s.mu.Lock()
	defer s.mu.Unlock()

	st := s.current
	st.Refused = s.refused
	st.LastRequests = make(map[string]time.Time)
	st.Failures = make(map[string]failure)
	for id, g := range s.grants {
		if last, ok := s.lastRequests[id]; ok {
			st.LastRequests[id] = last
		}
		if f := s.failures[id]; slices.Contains(g.phone.Folders, f.Folder) {
			st.Failures[id] = f
		}
	}
	return st
}

// publish writes the status file if it is out of date, and returns the status.
func (s *Server) publish() status {
	next := s.snapshot()
	if next.Version == "" || reflect.DeepEqual(next, s.published) {
		return next
	}
	if appstate.WriteJSON(s.data, statusFile, next) == nil { // the next step tries again
		s.published = next
	}
	return next
}
