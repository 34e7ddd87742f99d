package store_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func ref(name string) store.Ref { return store.Ref{Space: "default", Name: name} }

func state(head uint64) store.State { return store.State{Stream: protocol.Identity{1}, Head: head} }

func update(name string, head uint64) store.Moved {
	return store.Moved{Ref: ref(name), State: state(head)}
}

// woken consumes a pending signal and reports whether there was one.
func woken(s *store.Subscription) bool {
	select {
	case <-s.Woken():
		return true
	default:
		return false
	}
}

func TestWakesOnlyMatchingSubscribers(t *testing.T) {
	var hub store.Hub
	notes := hub.Subscribe(ref("notes"))
	defer notes.Stop()
	both := hub.Subscribe(ref("notes"), ref("calendar"))
	defer both.Stop()
	calendar := hub.Subscribe(ref("calendar"))
	defer calendar.Stop()
	otherSpace := hub.Subscribe(store.Ref{Space: "other", Name: "notes"})
	defer otherSpace.Stop()
	all := hub.SubscribeAll()
	defer all.Stop()

	hub.Publish([]store.Moved{update("notes", 1), update("todo", 7)})

	for _, test := range []struct {
		name string
		*store.Subscription
		wakes bool
		want  map[store.Ref]store.State
	}{
		{"same stream", notes, true, map[store.Ref]store.State{ref("notes"): state(1)}},
		{"two streams", both, true, map[store.Ref]store.State{ref("notes"): state(1)}},
		{"another", calendar, false, nil},
		{"another space", otherSpace, false, nil},
		{"every stream", all, true, nil},
	} {
		if got := woken(test.Subscription); got != test.wakes {
			t.Errorf("%s: woken %t, want %t", test.name, got, test.wakes)
		}
		got, closed := test.Take()
		if diff := cmp.Diff(test.want, got); diff != "" || closed {
			t.Errorf("%s: closed %t, moved (-want +got):\n%s", test.name, closed, diff)
		}
	}
}

// A slow subscriber gets the latest state of each stream, once.
func TestUpdatesCoalesce(t *testing.T) {
	var hub store.Hub
	s := hub.Subscribe(ref("notes"), ref("calendar"))
	defer s.Stop()
	for head := range uint64(1000) {
		hub.Publish([]store.Moved{update("notes", head+1), update("calendar", 2*head)})
	}
	if !woken(s) || woken(s) {
		t.Error("want exactly one signal for 1000 updates")
	}
	want := map[store.Ref]store.State{ref("notes"): state(1000), ref("calendar"): state(1998)}
	got, _ := s.Take()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("moved (-want +got):\n%s", diff)
	}
	if again, _ := s.Take(); len(again) > 0 {
		t.Errorf("second Take = %v, want none", again)
	}
}

// Subscribers share an update, so a second stream's update must not reach the first stream's subscribers.
func TestSharedUpdatesStayApart(t *testing.T) {
	var hub store.Hub
	both := hub.Subscribe(ref("notes"), ref("calendar"))
	defer both.Stop()
	notes := hub.Subscribe(ref("notes"))
	defer notes.Stop()

	hub.Publish([]store.Moved{update("notes", 1), update("calendar", 2)})
	got, _ := notes.Take()
	if diff := cmp.Diff(map[store.Ref]store.State{ref("notes"): state(1)}, got); diff != "" {
		t.Errorf("moved (-want +got):\n%s", diff)
	}
}

// An update allocates nothing for each of its subscribers.
func TestPublishAllocations(t *testing.T) {
	var hub store.Hub
	subscriptions := make([]*store.Subscription, 1000)
	for i := range subscriptions {
		subscriptions[i] = hub.Subscribe(ref("notes"))
	}

	allocations := testing.AllocsPerRun(10, func() {
		hub.Publish([]store.Moved{update("notes", 1)})
		for _, s := range subscriptions {
			s.Take()
		}
	})
	if allocations > 50 {
		t.Errorf("got %.0f allocations for 1,000 subscribers, want at most 50", allocations)
	}
}

// Yield waits for no subscriber that is busy, before or after its Wait, or whose Wait has ended
// otherwise. A fault shows up as a synctest deadlock.
func TestYieldWaitsForNoBusySubscriber(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var hub store.Hub
		hub.Subscribe(ref("notes")) // never waits
		hub.Subscribe(ref("notes")).Wait(t.Context(), time.After(time.Second))
		stalled := hub.Subscribe(ref("notes"))
		go stalled.Wait(t.Context(), nil)

		s := hub.Subscribe(ref("notes"))
		for head := range uint64(2) {
			time.AfterFunc(time.Second, func() { hub.Publish([]store.Moved{update("notes", head+1)}) })
			moved, done := s.Wait(t.Context(), nil)
			if done || moved[ref("notes")] != state(head+1) {
				t.Errorf("Wait = %v, %t; want head %d and false", moved, done, head+1)
			}
			s.Yield()
		}
	})
}

// Subscribing, reading and then waiting never misses a concurrent commit. A lost wakeup
// shows up as a synctest deadlock.
func TestNoLostWakeups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const streams, last, waiters = 8, 200, 32
		var hub store.Hub
		var committed [streams]atomic.Uint64 // stands in for the store
		var wg sync.WaitGroup
		for i := range streams {
			wg.Go(func() {
				for head := range uint64(last) {
					committed[i].Store(head + 1)
					hub.Publish([]store.Moved{update(fmt.Sprint(i), head+1)})
				}
			})
		}
		for w := range waiters {
			wg.Go(func() {
				// Subscribe again for every wait, until both streams are complete.
				for _, i := range []int{w % streams, (w + 3) % streams} {
					for seen := uint64(0); seen < last; {
						s := hub.Subscribe(ref(fmt.Sprint(i)))
						if now := committed[i].Load(); now > seen {
							seen = now
						} else {
							<-s.Woken()
							states, _ := s.Take()
							if head := states[ref(fmt.Sprint(i))].Head; head > seen {
								seen = head
							}
						}
						s.Stop()
					}
				}
			})
			wg.Go(func() {
				// Use one subscription throughout.
				i := w % streams
				s := hub.Subscribe(ref(fmt.Sprint(i)))
				defer s.Stop()
				var notified uint64 // may lag seen, because a commit precedes its notification
				for seen := committed[i].Load(); seen < last; {
					<-s.Woken()
					states, _ := s.Take()
					head, ok := states[ref(fmt.Sprint(i))]
					if ok && head.Head < notified {
						t.Errorf("head went back to %d from %d", head.Head, notified)
						return
					}
					notified = max(notified, head.Head)
					seen = max(seen, notified)
				}
			})
		}
		wg.Go(func() {
			s := hub.SubscribeAll()
			defer s.Stop()
			done := func() bool {
				for i := range committed {
					if committed[i].Load() < last {
						return false
					}
				}
				return true
			}
			for !done() {
				<-s.Woken()
			}
		})
		wg.Wait()
		if n := hub.Topics(); n != 0 {
			t.Errorf("Topics = %d, want 0", n)
		}
	})
}

// Close wakes current and later subscribers and preserves pending updates.
func TestCloseWakesAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var hub store.Hub
		subscriptions := []*store.Subscription{
			hub.Subscribe(ref("notes")), hub.Subscribe(ref("notes"), ref("calendar")), hub.SubscribeAll(),
		}
		var wg sync.WaitGroup
		for _, s := range subscriptions {
			wg.Go(func() {
				<-s.Woken()
				if _, closed := s.Take(); !closed {
					t.Error("woken, but not closed")
				}
				s.Stop()
			})
		}
		synctest.Wait() // until all are blocked
		busy := hub.Subscribe(ref("todo"))
		hub.Publish([]store.Moved{update("todo", 3)})
		hub.Close()
		wg.Wait()
		if got, closed := busy.Take(); !closed || got[ref("todo")] != state(3) {
			t.Errorf("Take = %v, %t; want the last update and true", got, closed)
		}
		busy.Stop()

		for _, late := range []*store.Subscription{hub.Subscribe(ref("notes")), hub.SubscribeAll()} {
			<-late.Woken()
			if _, closed := late.Take(); !closed {
				t.Error("subscribed to a closed hub, but not closed")
			}
			late.Stop()
		}
		hub.Close()
		if n := hub.Topics(); n != 0 {
			t.Errorf("Topics = %d after Close, want 0", n)
		}
	})
}

func TestCloseRacesWithSubscribe(t *testing.T) {
	for range 50 {
		synctest.Test(t, func(*testing.T) {
			var hub store.Hub
			var wg sync.WaitGroup
			for range 8 {
				wg.Go(func() {
					s := hub.Subscribe(ref("notes"))
					defer s.Stop()
					<-s.Woken()
				})
				wg.Go(func() {
					s := hub.SubscribeAll()
					defer s.Stop()
					<-s.Woken()
				})
			}
			wg.Go(hub.Close)
			wg.Wait()
		})
	}
}
