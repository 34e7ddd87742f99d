package relay

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"hearth/internal/connect/localuser"
	"hearth/relay/guard"
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
)

const (
	headerTimeout = 10 * time.Second

	// idleTimeout exceeds the longest long poll, so that a polling client keeps its
	// connection.
	idleTimeout = 2 * time.Minute

	// maxHeaderBytes fits a long poll on 64 streams with cursors, which takes 12 kB.
	// net/http allows 4 kB more.
	maxHeaderBytes = 32 << 10

	// drainTimeout is how long Shutdown waits for active requests. Long polls are
	// answered immediately, so only stalled clients reach it.
	drainTimeout = 3 * time.Second
)

// Serve accepts HTTP and HTTPS on l until l is closed or the relay shuts down, and then
// returns nil. It may be called concurrently for several listeners.
func (r *Relay) Serve(l net.Listener) error {
	server := &http.Server{
		Handler:                      r,
		ConnContext:                  connContext,
		ConnState:                    httpkit.WatchHandshakes(r.onUnusedConnection),
		DisableGeneralOptionsHandler: true, // it would answer OPTIONS * with an empty response
		ReadHeaderTimeout:            headerTimeout,
		IdleTimeout:                  idleTimeout,
		MaxHeaderBytes:               maxHeaderBytes,
		ErrorLog:                     slog.NewLogLogger(r.options.Logger.Handler(), slog.LevelDebug), // mostly client misbehaviour
	}
	if !r.trackServer(l, server) {
		return l.Close()
	}
	defer r.untrackServer(l)
	err := server.Serve(httpkit.OptionalTLS(guard.Listener(l), r.certificates.Config(), headerTimeout))
	if errors.Is(err, net.ErrClosed) || errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return fmt.Errorf("serving at %s: %w", l.Addr(), err)
}

func connContext(ctx context.Context, conn net.Conn) context.Context {
	return httpkit.ConnContext(localuser.ConnContext(ctx, conn), conn)
}

// trackServer registers a server for Shutdown. It returns false if Shutdown has begun.
func (r *Relay) trackServer(l net.Listener, s *http.Server) bool {
	r.serversMu.Lock()
	defer r.serversMu.Unlock()
	if r.closing.Load() {
		return false
	}
	r.servers[l] = s
	return true
}

// untrackServer drains and unregisters the server of a closed listener. Active long polls
// may run to their timeout.
func (r *Relay) untrackServer(l net.Listener) {
	r.serversMu.Lock()
	server := r.servers[l]
	r.serversMu.Unlock()
	stopServer(context.Background(), server, protocol.MaxWait+drainTimeout)
	r.serversMu.Lock()
	delete(r.servers, l)
	r.serversMu.Unlock()
}

// CheckPath fails if the data folder's path no longer leads to the relay's database, as after a disk
// was mounted there. The caller should then shut the relay down, because a restart would hide its writes.
func (r *Relay) CheckPath() error { return r.store.CheckPath() }

// Shutdown answers long polls, drains active requests, checkpoints the WAL and unlocks
// the data folder. It waits for requests for three seconds or until ctx is done, and then
// for the store's last commit.
func (r *Relay) Shutdown(ctx context.Context) error {
	r.serversMu.Lock()
	alreadyClosing := r.closing.Swap(true)
	servers := slices.Collect(maps.Values(r.servers))
	r.serversMu.Unlock()
	if alreadyClosing {
		return nil
	}
	r.cancel()
	r.hub.Close()
	var stopping sync.WaitGroup
	for _, s := range servers {
		stopping.Go(func() { stopServer(ctx, s, drainTimeout) })
	}
	for _, handler := range []interface{ Close(ctx context.Context) }{r.events, r.mcp} {
		stopping.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, drainTimeout)
			defer cancel()
			handler.Close(ctx)
		})
	}
	stopping.Wait()
	r.cancelWrites()
	r.systemEvents.Stop()
	r.background.Wait()
	if r.CheckPath() == nil { // or these files belong to another relay
		r.observer.SaveRefusals()
		r.fetches.Save()
		r.keyAddresses.Save(r.options.Logger)
		r.saveSuspects()
	}
	r.liveBlobs.Close()
	return errors.Join(r.store.Close(), r.lock.Close())
}

// stopServer shuts s down gracefully and closes the connections that remain after
// timeout.
func stopServer(ctx context.Context, s *http.Server, timeout time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if s.Shutdown(ctx) != nil {
		_ = s.Close() // only stalled clients are left
	}
}
