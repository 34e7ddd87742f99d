package eventhttp_test

import (
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/testutil/alloctest"
	"hearth/internal/testutil/needtest"
)

// maxPerClient limits the bytes that a new socket allocates, including the client side.
const maxPerClient = 64 << 10

// Each of 1,000 followers receives all events.
func TestManyFollowers(t *testing.T) {
	needtest.Long(t, "opens 1,000 sockets")
	h := start(t)
	const followers, events = 1000, 10
	list := make([]*rawSocket, followers)
	for i := range list {
		list[i] = h.dialRaw(t, liveOf("build"), masked(fin|textMessage, hello)...)
		list[i].expect(t, "welcome")
		list[i].expect(t, "replay_complete")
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

// A follower costs kilobytes, and holds no buffer while it is idle.
func TestIdleFollowerMemory(t *testing.T) {
	needtest.NoRace(t, "sync.Pool drops items at random")
	inBubble(t, func(b *bubble) {
		const followers = 300
		allocated := alloctest.Bytes(func() {
			for range followers {
				b.follow("").readReplay(b.t, 0)
			}
			synctest.Wait()
		})
		if each := allocated / followers; each > maxPerClient {
			b.t.Errorf("got %d bytes per client, want at most %d", each, maxPerClient)
		}
		b.checkBudgetReleased()
	})
}

// Clients that never send a hello cost kilobytes, do not block others, and get 1001 at
// shutdown.
func TestManySilentClients(t *testing.T) {
	needtest.Long(t, "opens 2,000 sockets")
	synctest.Test(t, func(t *testing.T) {
		h := openOnPipes(t)
		const silent = 2000
		list := make([]*rawSocket, silent)
		allocated := alloctest.Bytes(func() {
			for i := range list {
				list[i] = h.dialRaw(t, liveOf("build"))
			}
			synctest.Wait()
		})
		if each := allocated / silent; each > maxPerClient {
			t.Errorf("got %d bytes per client, want at most %d", each, maxPerClient)
		}

		h.publish(t, "build", count(1))
		h.follow(t, liveOf("build"), "").events(t, 0, 1)

		var stopping sync.WaitGroup
		stopping.Go(h.stop)
		for _, c := range list {
			if code, _ := c.awaitClose(t); code != 1001 {
				t.Errorf("got close code %d, want 1001", code)
			}
			_ = c.Close()
		}
		stopping.Wait()
	})
}

// A slow replay of 13 MB reads little ahead of its client, and holds no memory while the client
// stalls.
func TestReplayMemory(t *testing.T) {
	needtest.Long(t, "replays 13 MB")
	inBubble(t, func(b *bubble) {
		const events, step = 40_000, 4000
		const maxAhead = 1000 // events of about 330 bytes
		for range events / step {
			b.publish(step, 100)
		}

		c := b.follow("")
		for received := uint64(0); received < events; received += step {
			synctest.Sleep(time.Minute + time.Millisecond) // offset from the socket's timers
			b.checkBudgetReleased()
			if readTo := b.readTo.Load(); readTo <= received || readTo > received+maxAhead {
				b.t.Errorf("the replay has read %d events for a client that has %d", readTo, received)
			}

			for range step {
				c.message(b.t)
			}
		}
		c.expect(b.t, "replay_complete")
	})
}

// BenchmarkFollowerMemory reports the live heap and stack per idle follower, including the client
// side.
func BenchmarkFollowerMemory(b *testing.B) {
	var used int64
	for b.Loop() {
		used = followerMemory(b)
	}
	b.ReportMetric(float64(used), "B/follower")
}

// followerMemory starts a relay and returns the bytes in use for each of 1,000 followers.
func followerMemory(b *testing.B) int64 {
	h := start(b)
	defer h.stop()

	const followers = 1000
	before := memoryInUse()
	for range followers {
		c := h.dialRaw(b, liveOf("build"), masked(fin|textMessage, hello)...)
		defer c.Close()
		c.expect(b, "welcome")
		c.expect(b, "replay_complete")
	}
	return (memoryInUse() - before) / followers
}

// BenchmarkReplayMemory reports the largest growth of the live heap and stack during four
// replays of 13 MB, of which one stalls.
func BenchmarkReplayMemory(b *testing.B) {
	h := start(b)
	const events, step = 40_000, 4000
	event := `{"event":{"type":"a","text":"` + strings.Repeat("x", 100) + `"}}`
	for range events / step {
		h.publish(b, "build", `{"events":[`+strings.Repeat(event+",", step-1)+event+`]}`)
	}

	var peak int64
	for b.Loop() {
		before := memoryInUse()
		list := make([]*rawSocket, 4)
		for i := range list {
			list[i] = h.dialRaw(b, liveOf("build"), masked(fin|textMessage, hello)...)
			list[i].expect(b, "welcome")
		}

		for range events / step {
			for _, c := range list[1:] {
				for range step {
					c.message(b)
				}
			}
			peak = max(peak, memoryInUse()-before)
		}

		for _, c := range list {
			_ = c.Close()
		}
	}
	b.ReportMetric(float64(peak), "B-peak")
}

// memoryInUse returns the live heap and stack size in bytes.
func memoryInUse() int64 {
	runtime.GC()
	runtime.GC() // sync.Pool contents survive one cycle
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc + m.StackInuse)
}
