package eventhttp_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/access"
	"hearth/relay/automation/eventhttp"
	"hearth/relay/store"
)

func (*refusals) Following(context.Context, access.Client, store.Ref) {}

func (*refusals) Followed(context.Context, access.Client, store.Ref, uint64, int, time.Duration) {}

// publish publishes n events of about size bytes to the stream build.
func (b *bubble) publish(n, size int) {
	b.t.Helper()
	event := `{"event":{"type":"a","text":"` + strings.Repeat("x", size) + `"}}`
	body := `{"events":[` + strings.Repeat(event+",", n-1) + event + `]}`
	if a := b.do("POST", eventsOf("build"), body); a.status != 200 {
		b.t.Fatalf("publishing: %s", a.body)
	}
}

// follow follows the stream build.
func (b *bubble) follow(members string) *rawSocket {
	b.t.Helper()
	c := b.dial().handshake(b.t, "localhost", liveOf("build"))
	c.send(b.t, fin|textMessage, `{"protocol":"reflexr.v1"`+members+`}`)
	c.expect(b.t, "welcome")
	return c
}

// readReplay reads consecutive events until replay_complete and returns the last
// position.
func (c *rawSocket) readReplay(t testing.TB, after uint64) uint64 {
	t.Helper()
	for {
		payload := c.message(t)
		if typeOf(t, payload) == "replay_complete" {
			return after
		}
		var e struct{ Seq uint64 }
		if err := json.Unmarshal(payload, &e); err != nil || e.Seq != after+1 {
			t.Fatalf("got event %d after %d, %v", e.Seq, after, err)
		}
		after++
	}
}

// Without a complete hello in ten seconds, the socket closes with 4408 and releases its
// memory.
func TestNoHello(t *testing.T) {
	for name, sent := range map[string]string{
		"nothing": "", "half a frame": string(masked(fin|textMessage, hello)[:9]), "half a message": string(masked(textMessage, hello[:9])),
		"only pings": string(masked(fin|pingCode, "")),
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(b *bubble) {
				c := b.dial().handshake(t, "localhost", liveOf("build"))
				c.write(t, sent)
				synctest.Sleep(9 * time.Second)
				if n := len(b.refusals.list); n > 0 {
					t.Errorf("got refusals %+v, want none", b.refusals.list)
				}
				if code, _ := c.awaitClose(t); code != 4408 {
					t.Errorf("got close code %d, want 4408", code)
				}
				c.awaitEOF(t)
				b.checkBudgetReleased()
				synctest.Wait()
				if list := b.refusals.list; len(list) != 1 || list[0].Rejection.Type != "unsupported_protocol" || list[0].Action != eventhttp.Follow {
					t.Errorf("got refusals %+v, want one for the hello", list)
				}
			})
		})
	}
}

// A hello that times out while waiting for memory is not recorded as a refusal.
func TestLateHello(t *testing.T) {
	inBubble(t, func(b *bubble) {
		all, err := b.budget.Reserve(t.Context(), budgetSize)
		if err != nil {
			t.Fatal(err)
		}
		c := b.dial().handshake(t, "localhost", liveOf("build"))
		time.Sleep(time.Second)
		c.send(t, fin|textMessage, hello)
		if code, _ := c.awaitClose(t); code != 4408 {
			t.Errorf("got close code %d, want 4408", code)
		}
		c.awaitEOF(t)
		all.Release()
		b.checkBudgetReleased()
		if n := len(b.refusals.list); n > 0 {
			t.Errorf("got refusals %+v, want none", b.refusals.list)
		}
	})
}

// A replay can stall mid-frame for hours without holding memory, and still completes.
func TestStalledReplay(t *testing.T) {
	inBubble(t, func(b *bubble) {
		const small, large = 3000, 3
		b.publish(small, 100)
		b.publish(large, 300_000)
		c := b.follow("")
		for range 3 {
			synctest.Sleep(time.Hour)
			b.checkBudgetReleased()
			after := uint64(0)
			for range 10 {
				var e struct{ Seq uint64 }
				if err := json.Unmarshal(c.expect(t, "event"), &e); err != nil {
					t.Fatal(err)
				}
				after = e.Seq
			}
			if after == 0 {
				t.Error("nothing was replayed")
			}
		}
		if end := c.readReplay(t, 30); end != small+large {
			t.Errorf("the replay ended early at %d", end)
		}
	})
}

// A live client that stalls for ten seconds gets 4429 after a complete frame.
func TestSlowLive(t *testing.T) {
	for name, size := range map[string]int{"small": 10, "large": 300_000} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(b *bubble) {
				b.publish(3, 10)
				c := b.follow("")
				c.readReplay(t, 0)
				b.publish(5, size)
				_, _, err := c.frame()
				if err != nil {
					t.Fatal(err)
				}
				synctest.Sleep(time.Minute)
				if size < 1000 {
					b.checkBudgetReleased()
				}
				code, events := c.awaitClose(t)
				if code != 4429 || events > 4 {
					t.Errorf("got close code %d after %d events, want 4429 after at most 4", code, events)
				}
				c.send(t, fin|closeCode, "\x11\x4d")
				c.awaitEOF(t)
				b.checkBudgetReleased()
			})
		})
	}
}

// Queued pongs and results are not written into a partly sent frame.
func TestSlowLiveWithResults(t *testing.T) {
	inBubble(t, func(b *bubble) {
		c := b.follow("")
		c.readReplay(t, 0)
		b.publish(1, 10)
		_ = c.SetReadDeadline(time.Time{})
		part := make([]byte, 10)
		n, err := c.Conn.Read(part)
		if err != nil {
			t.Fatal(err)
		}
		c.send(t, fin|pingCode, "x")
		c.send(t, fin|textMessage, "junk")
		synctest.Sleep(time.Minute)
		c.in.Reset(io.MultiReader(bytes.NewReader(part[:n]), c.Conn))
		if code, events := c.awaitClose(t); code != 4429 || events != 1 {
			t.Errorf("got close code %d after %d events, want 4429 after 1", code, events)
		}
	})
}

// A client that does not read its results holds no memory reservation.
func TestUnreadResults(t *testing.T) {
	inBubble(t, func(b *bubble) {
		b.publish(3000, 100)
		c := b.follow("")
		go func() {
			for i := range 30 { // more than the outbox holds
				frame := fmt.Sprintf(`{"command_id":"%d","command":{"type":"publish","event":{"type":"a"}}}`, i)
				if _, err := c.Write(masked(fin|textMessage, frame)); err != nil {
					return // the test is over
				}
				time.Sleep(10 * time.Millisecond) // lets the fake clock advance while the server discards input
			}
		}()
		synctest.Sleep(time.Hour)
		b.checkBudgetReleased()
	})
}

// A live client that reads a little every nine seconds stays connected and gets intact
// frames.
func TestSlowReader(t *testing.T) {
	inBubble(t, func(b *bubble) {
		c := b.follow("")
		c.readReplay(t, 0)
		c.send(t, fin|pingCode, "x")
		c.send(t, fin|textMessage, "junk")
		b.publish(1, 4000)
		b.publish(1, 9000)
		_ = c.SetReadDeadline(time.Time{})
		buffer := make([]byte, 200)
		var got bytes.Buffer
		for got.Len() < 13_000 {
			time.Sleep(9 * time.Second)
			n, err := c.Conn.Read(buffer)
			if err != nil {
				t.Fatalf("after %d bytes: %v", got.Len(), err)
			}
			got.Write(buffer[:n])
		}
		c.in.Reset(io.MultiReader(&got, c.Conn))
		for range 2 {
			if e := c.next(t, "event"); !json.Valid(e) {
				t.Errorf("invalid JSON: %.200s", e)
			}
		}
	})
}

// next skips to the next message of the given type.
func (c *rawSocket) next(t testing.TB, kind string) []byte {
	t.Helper()
	for {
		first, payload, err := c.frame()
		if err != nil {
			t.Fatal(err)
		}
		if first == fin|textMessage && typeOf(t, payload) == kind {
			return payload
		}
	}
}

// A client that never reads its close frame is disconnected.
func TestSlowCloseTimeout(t *testing.T) {
	inBubble(t, func(b *bubble) {
		c := b.follow("")
		c.readReplay(t, 0)
		b.publish(1, 10)
		synctest.Sleep(5 * time.Minute)
		b.checkBudgetReleased()
		if _, _, err := c.frame(); err == nil {
			t.Error("the connection is still open")
		}
	})
}

// An idle client stays connected while it replies to pings, and gets 4429 when it stops.
func TestPings(t *testing.T) {
	inBubble(t, func(b *bubble) {
		c := b.follow("")
		c.readReplay(t, 0)
		pings := func(n int, reply bool) {
			for i := range n {
				started := time.Now()
				first, payload, err := c.frame()
				if err != nil || first != fin|pingCode {
					t.Fatalf("after %v %x %q, want ping %d; %v", time.Since(started), first, payload, i, err)
				}
				if reply {
					c.send(t, fin|pongCode, string(payload))
				}
			}
		}
		pings(20, true)
		pings(4, false)
		if code, _ := c.awaitClose(t); code != 4429 {
			t.Errorf("got close code %d, want 4429", code)
		}
	})
}

// A panic is recorded and closes the affected sockets with 1011.
func TestSocketPanic(t *testing.T) {
	inBubble(t, func(b *bubble) {
		b.publish(3, 10)
		c := b.follow(`,"resume_after_seq":3`)
		c.readReplay(t, 3)
		b.broken.Store(true)
		slow := b.follow(`,"resume_after_seq":1`)
		if code, _ := slow.awaitClose(t); code != 1011 {
			t.Errorf("got close code %d, want 1011", code)
		}
		b.broken.Store(false)
		b.publish(1, 10)
		if e := c.expect(t, "event"); !strings.Contains(string(e), `"seq":4`) {
			t.Errorf("got %s, want seq 4", e)
		}
		// The same applies to a panic in the shared feed.
		b.broken.Store(true)
		b.publish(1, 10)
		if code, _ := c.awaitClose(t); code != 1011 {
			t.Errorf("got close code %d, want 1011", code)
		}
		if len(b.refusals.list) != 2 {
			t.Errorf("got %d refusals, want 2", len(b.refusals.list))
		}
	})
}
