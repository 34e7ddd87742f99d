package backup

import (
	"context"
	"os"
	"time"
)

const (
	// workSlice is the minimum work time between pauses.
	workSlice = 2 * time.Millisecond

	// syncBytes is the amount written between syncs. It is small because other syncs on
	// the same disk wait for this data.
	syncBytes = 1 << 20
)

// throttle limits CPU use by sleeping in proportion to the time worked.
type throttle struct {
	ratio int // sleep time per unit of work time
	woke  time.Time
}

func newThrottle(ratio int) throttle { return throttle{ratio, time.Now()} }

// pause sleeps if workSlice has elapsed since the last sleep. It returns the context's
// error.
func (t *throttle) pause(ctx context.Context) error {
	worked := time.Since(t.woke)
	if t.ratio == 0 || worked < workSlice {
		return ctx.Err()
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(worked * time.Duration(t.ratio)):
	}
	t.woke = time.Now()
	return nil
}

// syncingFile syncs incrementally and keeps its data out of the page cache, which other
// files need more.
type syncingFile struct {
	*os.File
	dirty int // bytes since the last sync
}

func (s *syncingFile) Write(p []byte) (int, error) {
	n, err := s.File.Write(p)
	s.dirty += n
	if err == nil && s.dirty >= syncBytes {
		err = s.flush()
	}
	return n, err
}

// flush syncs the file and evicts it from the page cache.
func (s *syncingFile) flush() error {
	s.dirty = 0
	if err := s.Sync(); err != nil {
		return err
	}
	dropPageCache(s.File)
	return nil
}
