package backup

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store/blobstore"
)

// slowCopies has the empty blob, and takes a minute to open it.
type slowCopies struct{ blobstore.Store }

func (slowCopies) Sizes(context.Context, string) (map[protocol.BlobID]int64, error) {
	return map[protocol.BlobID]int64{sha256.Sum256(nil): 0}, nil
}

func (slowCopies) Open(context.Context, string, protocol.BlobID, int64, int64) (io.ReadCloser, error) {
	time.Sleep(time.Minute)
	return io.NopCloser(strings.NewReader("")), nil
}

func TestThrottlePausesOnlyForClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var idle bool
		th := Maker{Rest: 4, Idle: func() bool { return idle }}.newThrottle()
		for _, want := range []time.Duration{0, 0, 4 * time.Second, 0} {
			idle = want == 0
			time.Sleep(time.Second) // work

			start := time.Now()
			if err := th.pause(t.Context()); err != nil || time.Since(start) != want {
				t.Errorf("paused for %v, want %v: %v", time.Since(start), want, err)
			}
		}
	})
}

func TestRereadingCopyCausesNoPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		id := protocol.BlobID(sha256.Sum256(nil))
		j := &job{Rest: 4}
		j.throttle = j.newThrottle()
		j.blobs.runs = binary.BigEndian.Uint64(id[:]) // so that the copy is due
		j.blobs.copies = blobstore.NewListing(slowCopies{})

		start := time.Now()
		if err := j.copyBlob(t.Context(), "dir", blobstore.Blob{ID: id}); err != nil {
			t.Fatal(err)
		}
		if err := j.throttle.pause(t.Context()); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(start); took != time.Minute {
			t.Errorf("rereading and pausing took %v, want only the minute of reading", took)
		}
	})
}
