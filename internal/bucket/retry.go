package bucket

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"
)

const (
	// shortPatience covers a single failed request while someone is waiting.
	shortPatience = time.Second

	// longPatience covers a restart of the server or the router.
	longPatience = 5 * time.Minute

	firstDelay = 100 * time.Millisecond
	maxDelay   = 10 * time.Second
)

type patientKey struct{}

// Patient returns a context whose requests are retried for minutes instead of a second. A
// client that has never had an answer still fails at once, because its endpoint may be mistyped.
func Patient(ctx context.Context) context.Context { return context.WithValue(ctx, patientKey{}, true) }

// retry repeats a request while it fails for a temporary cause, and explains its last error.
// The library's retries last only seconds, and cover no response body.
func (c *Client) retry(ctx context.Context, request func() error) error {
	start := time.Now()
	var failingSince time.Time
	for delay := firstDelay; ; delay = min(2*delay, maxDelay) {
		err := c.once(ctx, request)
		outage := errors.Is(err, ErrUnreachable)
		learnedRegion := errors.Is(err, errWrongRegion) && c.config.Region == "" // the library takes it from the refusal
		if !outage && !learnedRegion && !errors.Is(err, errChecksum) {
			return err
		}

		patience := shortPatience
		if outage && ctx.Value(patientKey{}) != nil && c.answered.Load() {
			patience = longPatience
		}
		if failingSince.IsZero() {
			failingSince = time.Now()
		}
		if time.Since(failingSince) >= patience || patience == shortPatience && time.Since(start) >= dialTimeout {
			return err
		}

		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(delay/2 + rand.N(delay/2)): //nolint:gosec // jitter
		}
	}
}

// once sends a request and explains its error.
func (c *Client) once(ctx context.Context, request func() error) error {
	err := request()
	if ctx.Err() != nil {
		return ctx.Err() // the library ends a listing without an error
	}
	if isNoSuchKey(err) {
		// The answer may be that to the library's lookup of the region, which it caches after a success.
		if _, lookupErr := c.core.GetBucketLocation(ctx, c.name); isNoSuchKey(lookupErr) {
			err = errVirtualHost
		}
	}
	if err != nil {
		return c.explain(err)
	}

	c.answered.Store(true)
	return nil
}
