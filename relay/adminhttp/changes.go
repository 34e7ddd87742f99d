package adminhttp

import (
	"io"
	"net/http"
	"time"

	"hearth/relay/admin"
)

const (
	// maxFollowers limits concurrent /admin/changes requests. It is ample for one user's
	// windows and tools.
	maxFollowers = 16

	// heartbeatInterval is the time between keep-alive lines, which let both sides detect
	// a dead peer.
	heartbeatInterval = 15 * time.Second

	// coalesceDelay is the minimum time between updates. Faster updates would be
	// invisible and add load.
	coalesceDelay = 100 * time.Millisecond
)

// The lines of the response.
const (
	lineChanged   = `{"changed":true}` + "\n"
	lineHeartbeat = `{"changed":false}` + "\n"
)

// changesHandler streams change notifications. It sends the first one immediately, so
// that a client misses no change between its last read and subscribing.
type changesHandler struct {
	owner admin.Relay
	slots chan struct{}
}

func newChangesHandler(c admin.Relay) *changesHandler {
	return &changesHandler{c, make(chan struct{}, maxFollowers)}
}

// ServeHTTP implements [http.Handler].
func (f *changesHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	select {
	case f.slots <- struct{}{}:
		defer func() { <-f.slots }()
	default:
		refuse(w, busy("too many clients are watching for changes: close a window"))
		return
	}
	changed, stop := f.owner.Changes()
	defer stop()
	w.Header().Set("Content-Type", "application/x-ndjson")
	w.WriteHeader(http.StatusOK)
	if r.Method == http.MethodHead {
		return
	}
	heartbeat := time.NewTicker(heartbeatInterval)
	defer heartbeat.Stop()
	pause := time.NewTimer(0)
	defer pause.Stop()
	<-pause.C
	active := changed
	for line := lineChanged; flushLine(w, line) == nil; {
		if line == lineChanged {
			active = nil
			pause.Reset(coalesceDelay)
		}
		for line = ""; line == ""; {
			select {
			case <-active:
				line = lineChanged
			case <-pause.C:
				active = changed
			case <-heartbeat.C:
				line = lineHeartbeat
			case <-r.Context().Done():
				return
			}
		}
	}
}

// flushLine writes and flushes a line. It fails if the client stalls for two heartbeats.
func flushLine(w http.ResponseWriter, line string) error {
	control := http.NewResponseController(w)
	if err := control.SetWriteDeadline(time.Now().Add(2 * heartbeatInterval)); err != nil {
		return err
	}
	if _, err := io.WriteString(w, line); err != nil {
		return err
	}
	return control.Flush()
}
