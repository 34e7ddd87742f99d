package bucket

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"hearth/internal/base/wake"
)

const (
	// shortPatience covers a single failed request while someone is waiting.
	shortPatience = time.Second

	// longPatience covers a restart of the server or the router.
	longPatience = 5 * time.Minute

	// An outage is reported to [OnOutage] once requests have failed, or a download has been silent, this long.
	failingNotice = 3 * time.Second
	silentNotice  = 15 * time.Second

	firstDelay = 100 * time.Millisecond
	maxDelay   = 10 * time.Second
)

var errSilent = errors.New("it sends nothing")

type (
	patientKey struct{}
	outageKey  struct{}
)

// Patient returns a context whose requests are retried for minutes instead of a second. A
// client that has never had an answer still fails at once, because its endpoint may be mistyped.
func Patient(ctx context.Context) context.Context { return context.WithValue(ctx, patientKey{}, true) }

// OnOutage returns a context whose requests pass the cause to notify while they wait for the
// server, repeatedly and from any goroutine. Functions of the parent context are called too.
func OnOutage(ctx context.Context, notify func(cause error)) context.Context {
	return context.WithValue(ctx, outageKey{}, func(cause error) {
		notify(cause)
		reportOutage(ctx, cause)
	})
}

func reportOutage(ctx context.Context, cause error) {
	if notify, ok := ctx.Value(outageKey{}).(func(error)); ok {
		notify(cause)
	}
}

// watchSilence reports an outage unless stop is called soon. A server that has lost power refuses
// nothing, so its first error takes minutes.
func (c *Client) watchSilence(ctx context.Context) (stop func() bool) {
	if ctx.Value(outageKey{}) == nil {
		return func() bool { return false }
	}
	return time.AfterFunc(silentNotice, func() { reportOutage(ctx, c.explain(errSilent)) }).Stop
}

// retry repeats a request while it fails for a temporary cause, and explains its last error.
// The library's retries last only seconds, and cover no response body.
func (c *Client) retry(ctx context.Context, request func() error) error {
	start := time.Now()
	var failingSince time.Time
	backoff := wake.Backoff{Min: firstDelay, Max: maxDelay}
	for {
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
		if time.Since(start) >= failingNotice {
			reportOutage(ctx, err)
		}

		half := backoff.Next() / 2
		if !wake.Sleep(ctx, half+rand.N(half)) { //nolint:gosec // jitter
			return ctx.Err()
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
