package reflexhttp_test

import (
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"hearth/internal/needtest"
)

// memoryInUse returns the live heap and stack size in bytes.
func memoryInUse() int64 {
	runtime.GC()
	runtime.GC() // sync.Pool contents survive one cycle
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc + m.StackInuse)
}

// Each of 1,000 followers receives all events and costs kilobytes, including the client
// side.
func TestManyFollowers(t *testing.T) {
	needtest.Long(t, "opens 1,000 sockets")
	h := start(t)
	const followers, events = 1000, 10
	const limit = 64 << 10 // bytes per follower, with headroom for the race detector
	before := memoryInUse()
	list := make([]*rawSocket, followers)
	for i := range list {
		list[i] = h.dialRaw(t, liveOf("build"), masked(fin|textMessage, hello)...)
		list[i].expect(t, "welcome")
		list[i].expect(t, "replay_complete")
	}
	if used := (memoryInUse() - before) / followers; used > limit {
		t.Errorf("got %d bytes per client, want at most 64 KiB", used)
	}
	var reading sync.WaitGroup
	for _, c := range list {
		reading.Go(func() {
			for seq := range events {
				_, got, err := c.frame()
				if want := fmt.Sprintf(`{"type":"event","seq":%d,`, seq+1); !strings.HasPrefix(string(got), want) {
					t.Errorf("%s, want %s; %v", got, want, err)
				}
			}
		})
	}
	for range events {
		h.publish(t, "build", count(1))
	}
	reading.Wait()
}

// Clients that never send a hello cost kilobytes, do not block others, and get 1001 at
// shutdown.
func TestManySilentClients(t *testing.T) {
	needtest.Long(t, "opens 2,000 sockets")
	h := start(t)
	const silent = 2000
	const limit = 64 << 10
	before := memoryInUse()
	list, dialed := make([]*rawSocket, silent), make([]time.Time, silent)
	for i := range list {
		dialed[i] = time.Now()
		list[i] = h.dialRaw(t, liveOf("build"))
	}
	if used := (memoryInUse() - before) / silent; used > limit {
		t.Errorf("got %d bytes per client, want at most 64 KiB", used)
	}
	h.publish(t, "build", count(1))
	h.follow(t, liveOf("build"), "").events(t, 0, 1)
	var stopping sync.WaitGroup
	stopping.Go(h.stop)
	for i, c := range list {
		code, _ := c.awaitClose(t)
		expired := code == 4408 && time.Since(dialed[i]) >= 10*time.Second // the hello timeout, on a slow machine
		if code != 1001 && !expired {
			t.Errorf("got close code %d, want 1001", code)
		}
		_ = c.Close()
	}
	stopping.Wait()
}

// Four slow replays of 13 MB each use bounded memory.
func TestReplayMemory(t *testing.T) {
	needtest.Long(t, "replays 52 MB")
	h := start(t)
	const events, followers, limit = 40_000, 4, 6 << 20
	event := `{"event":{"type":"a","text":"` + strings.Repeat("x", 100) + `"}}`
	body := `{"events":[` + strings.Repeat(event+",", 4999) + event + `]}`
	for range events / 5000 {
		h.publish(t, "build", body)
	}
	before := memoryInUse()
	list := make([]*rawSocket, followers)
	for i := range list {
		list[i] = h.dialRaw(t, liveOf("build"), masked(fin|textMessage, hello)...)
		list[i].expect(t, "welcome")
	}
	step := func(c *rawSocket, n int) {
		for range n {
			c.message(t)
		}
	}
	for part := range 10 {
		for i, c := range list {
			if i > 0 || part == 0 { // the first client stalls
				step(c, events/10)
			}
		}
		// Wait for transient read buffers to be released.
		used := memoryInUse() - before
		for deadline := time.Now().Add(10 * time.Second); used > limit && time.Now().Before(deadline); {
			time.Sleep(10 * time.Millisecond)
			used = memoryInUse() - before
		}
		if used > limit {
			t.Errorf("step %d: got %d bytes in use, want at most 6 MiB", part+1, used)
		}
	}
	step(list[0], events-events/10)
	for _, c := range list {
		c.expect(t, "replay_complete")
	}
}
