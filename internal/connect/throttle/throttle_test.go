package throttle

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// send uploads size bytes, and fails if a relay would end the request as too slow.
func send(t *testing.T, l *Limiter, size int) {
	release, err := l.Admit(t.Context(), size)
	if err != nil {
		t.Error(err)
		return
	}
	defer release()

	start := time.Now()
	body := l.Upload(t.Context(), bytes.NewReader(make([]byte, size)), release)
	for sent := 0; sent < size; {
		n, err := io.CopyN(io.Discard, body, int64(min(size-sent, 8<<10)))
		if err != nil {
			t.Error(err)
			return
		}
		sent += int(n)
		if elapsed := time.Since(start); elapsed > time.Duration(1+sent/(8<<10))*time.Second {
			t.Errorf("%d bytes took %v, which is below 8 KiB/s", sent, elapsed)
			return
		}
	}
}

func wantDuration(t *testing.T, start time.Time, least, most time.Duration) {
	t.Helper()
	if got := time.Since(start); got < least || got > most {
		t.Errorf("took %v, want %v to %v", got, least, most)
	}
}

func TestSixFoldersAtLowestLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := New(minLimit)
		start := time.Now()
		var folders sync.WaitGroup
		for range 6 {
			folders.Go(func() { send(t, l, 2<<20) })
			folders.Go(func() { send(t, l, 256<<10) })
			folders.Go(func() {
				if err := l.Downloaded(t.Context(), 2<<20); err != nil {
					t.Error(err)
				}
			})
		}
		folders.Wait()
		wantDuration(t, start, 431*time.Second, 433*time.Second) // the uploads alone
	})
}

func TestSmallRequestsPassLargeOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := New(minLimit)
		var large sync.WaitGroup
		for range 6 {
			large.Go(func() { send(t, l, 2<<20) })
			large.Go(func() { _ = l.Downloaded(t.Context(), 2<<20) })
		}
		time.Sleep(time.Second)

		start := time.Now()
		for _, size := range []int{0, 16 << 10, 500, 0, 0} {
			send(t, l, size)
			if err := l.Downloaded(t.Context(), 300); err != nil {
				t.Error(err)
			}
		}
		wantDuration(t, start, 0, 3*time.Second)

		// A new limit applies to the requests in flight.
		start = time.Now()
		l.Set(0)
		large.Wait()
		wantDuration(t, start, 0, time.Second)
	})
}

func TestCancelEndsWaiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := New(minLimit)
		release, _ := l.Admit(t.Context(), 1<<20)
		defer release()

		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second, cancel)
		downloadErr := l.Downloaded(ctx, 1<<20)
		_, admitErr := l.Admit(ctx, 1<<20)
		_, uploadErr := io.ReadAll(l.Upload(ctx, bytes.NewReader(make([]byte, 1<<20)), release))
		for _, err := range []error{downloadErr, admitErr, uploadErr} {
			if !errors.Is(err, context.Canceled) {
				t.Errorf("got %v, want a cancellation", err)
			}
		}
	})
}
