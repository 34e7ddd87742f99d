package bucket

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/minio/minio-go/v7"
	"golang.org/x/time/rate"
)

// These tests run on the fake clock of synctest.

func TestPatience(t *testing.T) {
	for name, test := range map[string]struct {
		code              string
		patient, answered bool
		least, most       time.Duration
	}{
		"someone waits":     {code: "SlowDown", answered: true, least: shortPatience, most: maxDelay},
		"patient":           {code: "SlowDown", patient: true, answered: true, least: longPatience, most: longPatience + maxDelay},
		"mistyped endpoint": {code: "SlowDown", patient: true, least: shortPatience, most: maxDelay},
		"damaged upload":    {code: "BadDigest", patient: true, answered: true, least: shortPatience, most: maxDelay},
		"permanent refusal": {code: "AccessDenied", patient: true, answered: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var c Client
				c.answered.Store(test.answered)
				ctx := t.Context()
				if test.patient {
					ctx = Patient(ctx)
				}

				start := time.Now()
				err := c.retry(ctx, func() error { return minio.ErrorResponse{Code: test.code} })
				if waited := time.Since(start); err == nil || waited < test.least || waited > test.most {
					t.Errorf("got %v after %v, want an error after %v to %v", err, waited, test.least, test.most)
				}
			})
		})
	}
}

// A client of the relay must get its refusal before it gives up.
func TestStallIsNotRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Client
		start := time.Now()
		err := c.retry(t.Context(), func() error {
			time.Sleep(stallTimeout)
			return io.ErrUnexpectedEOF
		})
		if waited := time.Since(start); !errors.Is(err, ErrUnreachable) || waited != stallTimeout {
			t.Errorf("got %v after %v", err, waited)
		}
	})
}

func TestOutageIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Client
		c.answered.Store(true)
		causes := make(chan error, 100)
		ctx := OnOutage(Patient(t.Context()), func(cause error) { causes <- cause })

		for outage, want := range map[time.Duration]bool{time.Second: false, 10 * time.Second: true} {
			end := time.Now().Add(outage)
			err := c.retry(ctx, func() error {
				if time.Now().Before(end) {
					return io.ErrUnexpectedEOF
				}
				return nil
			})
			if err != nil || len(causes) > 0 != want {
				t.Errorf("after %v: got %v and %d reports", outage, err, len(causes))
			}
			for len(causes) > 0 {
				<-causes
			}
		}

		body, server := io.Pipe()
		time.AfterFunc(time.Minute, func() { server.Close() })
		_, err := io.ReadAll(&download{ctx: ctx, client: &c, body: body})
		if err != nil || len(causes) != 1 || !errors.Is(<-causes, ErrUnreachable) {
			t.Errorf("got %v, want one report of the silent server", err)
		}
	})
}

func TestRetryEndsWithContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Client
		c.answered.Store(true)
		ctx, cancel := context.WithTimeout(Patient(t.Context()), time.Minute)
		defer cancel()

		start := time.Now()
		err := c.retry(ctx, func() error { return io.ErrUnexpectedEOF })
		if waited := time.Since(start); !errors.Is(err, context.DeadlineExceeded) || waited != time.Minute {
			t.Errorf("got %v after %v", err, waited)
		}
	})
}

func TestUploadsShareTheLimit(t *testing.T) {
	for limit, want := range map[int64]time.Duration{0: 0, MinLimit: 400 * time.Second, 100_000: 40 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			c := Client{limiter: rate.NewLimiter(1, limitStep)}
			c.SetLimit(limit)

			start := time.Now()
			var uploads sync.WaitGroup
			for range 4 {
				uploads.Go(func() {
					if _, err := io.ReadAll(c.limit(t.Context(), bytes.NewReader(make([]byte, 1_000_000)))); err != nil {
						t.Error(err)
					}
				})
			}
			uploads.Wait()

			if took := time.Since(start); (took - want).Abs() > time.Second {
				t.Errorf("4 MB at %d B/s took %v, want %v", limit, took, want)
			}
		})
	}
}
