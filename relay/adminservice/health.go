package adminservice

import (
	"sync"
	"time"

	"hearth/relay/admin/problem"
)

const (
	// healthInterval is how long devices and metrics share the result of a health check.
	healthInterval = 10 * time.Second

	// healthWait is how long a device waits for a check. It must be well below a link's probe
	// timeout, so that a stalled disk does not look like a lost relay.
	healthWait = time.Second

	// stalledAfter is when a running check becomes a problem. A disk spins up sooner.
	stalledAfter = time.Minute
)

// HealthCache runs one health check at a time, and only on demand. The zero value is ready for
// concurrent use.
type HealthCache struct {
	mu       sync.Mutex
	started  time.Time
	running  chan struct{} // closed when the check ends; nil between checks
	problems problem.List
}

// Get returns a recent result of check. It must not be modified.
func (c *HealthCache) Get(check func() problem.List) problem.List {
	if running := c.refresh(check); running != nil {
		select {
		case <-running:
		case <-time.After(healthWait):
		}
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running != nil && time.Since(c.started) > stalledAfter {
		return failing(errNoAnswer)
	}
	return c.problems
}

// refresh starts check if the result is old, and returns the channel of the running check, or nil.
func (c *HealthCache) refresh(check func() problem.List) <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running != nil || time.Since(c.started) < healthInterval {
		return c.running
	}

	c.started = time.Now()
	c.running = make(chan struct{})
	go func() {
		problems := check()

		c.mu.Lock()
		defer c.mu.Unlock()
		c.problems = problems
		close(c.running)
		c.running = nil
	}()
	return c.running
}
