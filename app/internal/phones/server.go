// Package phones serves a computer's synced folders to phones, as a page and as WebDAV.
//
// A [Store] edits phones.json from any process. One [Server] per data folder follows that file.
package phones

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"

	"hearth/internal/appstate"
	"hearth/relay"
)

const (
	// pollInterval is how often the server looks for an edit by another process. Each request
	// looks too, and an edit waits for the result.
	pollInterval = 500 * time.Millisecond

	// refreshInterval is how often it reads the settings and networks, and retries a busy port.
	refreshInterval = 5 * time.Second
)

// Server listens while a phone exists and no other process serves the data folder.
type Server struct {
	*Store
	stop func()
	page atomic.Pointer[page] // of the latest listener

	// Used only by run.
	listener  *listener // nil unless listening
	refreshed time.Time
	current   status
	published status

	mu           sync.Mutex
	owner        string               // the data folder's ID, once needed
	read         *registry            // as in the file
	active       *registry            // without the phones of another data folder
	grants       map[string]grant     // by phone ID
	lastRequests map[string]time.Time // by phone ID, in whole minutes to spare the disk
}

// grant lasts until its phone is revoked or loses a right.
type grant struct {
	phone *phone
	ctx   context.Context
	end   context.CancelFunc
}

// Start starts a server in the background. onProblem receives each new reason why phones are not
// served, as a sentence. The caller must call Close.
func Start(data string, onProblem func(string)) *Server {
	s := &Server{Store: &Store{data: data, changed: make(chan struct{}, 1)}}
	s.grants = make(map[string]grant)
	s.lastRequests = make(map[string]time.Time)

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

func (s *Server) run(ctx context.Context, onProblem func(string)) {
	lock := flock.New(filepath.Join(s.data, serverLock), flock.SetPermissions(0o600))
	defer lock.Close()

	for {
		if locked, _ := lock.TryLock(); locked { // the data folder may not exist yet
			break
		}
		if !s.sleep(ctx) {
			return
		}
	}

	maps.Copy(s.lastRequests, s.status().LastRequests)
	defer s.publish()
	defer s.stopListening()

	for {
		before := s.current.Problem
		s.step(ctx)
		if s.current.Problem != before && s.current.Problem != "" {
			onProblem(s.current.Problem)
		}

		s.publish()
		if !s.sleep(ctx) {
			return
		}
	}
}

// sleep waits for the next step, and reports whether there is one.
func (s *Server) sleep(ctx context.Context) bool {
	select {
	case <-ctx.Done():
	case <-s.changed:
	case <-time.After(pollInterval):
	}
	return ctx.Err() == nil
}

// step makes the listener match the phones, the settings and the networks.
func (s *Server) step(ctx context.Context) {
	reg, err := s.reload()
	switch {
	case err != nil || len(reg.Phones) == 0:
		s.stopListening()
	case reg.version != s.current.Version || time.Since(s.refreshed) >= refreshInterval:
		s.refreshed = time.Now()
		err = s.refresh(ctx, reg)
	default:
		return
	}

	program, _ := os.Executable() // without it, the reader names its own
	s.current = status{Version: reg.version, Program: program}
	if s.listener != nil {
		s.current.Port = s.listener.port
	}
	if err != nil {
		s.current.Problem = unservedProblem(err)
	}
}

// refresh starts or updates the listener. Invalid settings leave a running one as it is.
func (s *Server) refresh(ctx context.Context, reg *registry) error {
	e, err := readEndpoint(s.data)
	if err != nil {
		return err
	}

	if s.listener != nil && !reflect.DeepEqual(s.listener.settings, e.Phones) {
		s.stopListening()
	}
	if s.listener == nil {
		if s.listener, err = s.listen(ctx, e, reg.Phones[0].Owner); err != nil {
			return err
		}
	}

	s.listener.update(e, reg)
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

	read, err := readRegistry(s.data, s.read)
	if err == nil && read == s.read {
		return s.active, nil
	}
	if err == nil && len(read.Phones) > 0 && s.owner == "" {
		s.owner, err = relay.FolderID(s.data)
	}

	s.read = nil
	s.active = new(registry)
	if err == nil {
		s.read = read
		*s.active = *read
		s.active.Phones = slices.DeleteFunc(slices.Clone(read.Phones), func(p *phone) bool { return p.Owner != s.owner })
	}

	former := s.grants
	s.grants = make(map[string]grant)
	for _, p := range s.active.Phones {
		g, ok := former[p.ID]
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

	s.lastRequests[p.ID] = time.Now().UTC().Truncate(time.Minute)
	g, ok = s.grants[p.ID]
	return g, ok && g.phone.covers(p)
}

// publish writes the status file if it is out of date.
func (s *Server) publish() {
	next := s.current
	next.LastRequests = make(map[string]time.Time)

	s.mu.Lock()
	for id := range s.grants {
		if last, ok := s.lastRequests[id]; ok {
			next.LastRequests[id] = last
		}
	}
	s.mu.Unlock()

	if next.Version == "" || reflect.DeepEqual(next, s.published) {
		return
	}
	if appstate.WriteJSON(s.data, statusFile, next) == nil { // the next step tries again
		s.published = next
	}
}
