package phones

import (
	"log/slog"
	"maps"
	"sync"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/data/appstate"
)

// seenInterval is the least time between two saves, which spares the disk while an app downloads many files.
const seenInterval = time.Minute

// seenStore keeps the versions that each app has seen across restarts. A crash loses the last
// seenInterval. Only the method "of" may run concurrently with the others.
type seenStore struct {
	data            string
	unsaved         bool
	lastSaveAttempt time.Time

	mu     sync.Mutex
	phones seenByPhone
}

// seenByPhone is the content of seenFile. Its keys are a phone's ID and a password's digest.
type seenByPhone map[string]map[string]*foldersync.Seen

func openSeenStore(data string) *seenStore {
	s := &seenStore{data: data, phones: make(seenByPhone)}
	maps.Copy(s.phones, appstate.ReadOptional[seenByPhone](data, seenFile, slog.Default()))
	return s
}

// of returns the versions of one password of a phone.
func (s *seenStore) of(id, digest string) *foldersync.Seen {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.phones[id] == nil {
		s.phones[id] = make(map[string]*foldersync.Seen)
	}
	if s.phones[id][digest] == nil {
		s.phones[id][digest] = new(foldersync.Seen)
	}
	return s.phones[id][digest]
}

// dropRevoked forgets the phones that reg lacks.
func (s *seenStore) dropRevoked(reg *registry) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for id := range s.phones {
		if reg.find(func(p *phone) bool { return p.ID == id }) == nil {
			delete(s.phones, id)
			s.unsaved = true
		}
	}
}

// saveIfDue is like save, but does nothing for seenInterval after a save.
func (s *seenStore) saveIfDue(now time.Time) {
	if now.Sub(s.lastSaveAttempt) >= seenInterval {
		s.save()
	}
}

// save writes the file if a version has changed. After a failure, the next call tries again.
func (s *seenStore) save() {
	phones := s.snapshot()
	if !s.unsaved {
		return
	}

	s.lastSaveAttempt = time.Now()
	if err := appstate.WriteJSON(s.data, seenFile, phones); err != nil {
		slog.Warn("cannot save the versions that the phones have seen", "error", err)
		return
	}
	s.unsaved = false
}

// snapshot returns a copy of the maps, so that no request waits for the disk. It also updates unsaved.
func (s *seenStore) snapshot() seenByPhone {
	s.mu.Lock()
	defer s.mu.Unlock()

	phones := make(seenByPhone)
	for id, passwords := range s.phones {
		phones[id] = maps.Clone(passwords)
		for _, seen := range passwords {
			if seen != nil && seen.TakeChanged() { // a damaged file can hold null
				s.unsaved = true
			}
		}
	}
	return phones
}
