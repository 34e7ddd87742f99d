package adminhttp

import (
	"bufio"
	"context"
	"net/http"
	"time"

	"hearth/internal/base/wake"
)

const (
	// idleTimeout is how long a streaming response may be silent before the relay is
	// considered down.
	idleTimeout = 4 * heartbeatInterval

	// reconnectDelay is short, so that the window notices a restarted relay promptly.
	reconnectDelay = time.Second
)

// Changes implements [admin.Relay]. It reconnects automatically and also signals when
// the relay stops or starts.
func (c *Client) Changes() (changed <-chan struct{}, stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	signals, done := make(chan struct{}, 1), make(chan struct{})
	notify := func() { wake.Signal(signals) }
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			if c.follow(ctx, notify) {
				notify() // disconnected
			}
			wake.Sleep(ctx, reconnectDelay)
		}
	}()
	return signals, func() { cancel(); <-done }
}

// follow calls notify for each change until the connection or ctx ends. It reports
// whether it connected.
func (c *Client) follow(ctx context.Context, notify func()) (connected bool) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watchdog := time.AfterFunc(idleTimeout, cancel)
	defer watchdog.Stop()
	response, err := c.send(ctx, http.MethodGet, "changes", nil, "")
	if err != nil {
		return false
	}
	defer response.Body.Close()
	for lines := bufio.NewReaderSize(response.Body, len(lineHeartbeat)); ; watchdog.Reset(idleTimeout) {
		line, err := lines.ReadSlice('\n')
		if err != nil {
			return true
		}
		if string(line) == lineChanged {
			notify()
		}
	}
}
