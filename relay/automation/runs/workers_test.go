package runs_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
	"hearth/relay/store"
)

// claim waits up to a minute for a run.
func (p *testPool) claim(lease float64, rules ...string) *automation.Work {
	p.t.Helper()
	work, err := p.Claim(p.t.Context(), testUser, home.Name, automation.Claim{Worker: "w, 1", Rules: rules, Wait: 60, Lease: lease})
	if err != nil {
		p.t.Fatal(err)
	}
	return work
}

// report sends a worker report and returns the remaining lease time.
func (p *testPool) report(id string, report any) (time.Duration, error) {
	lease, err := p.Report(p.t.Context(), testUser, home.Name, id, report)
	if lease.IsZero() {
		return 0, err
	}
	return time.Until(lease), err
}

func isInvalidState(err error) bool {
	r, ok := errors.AsType[*automation.Rejection](err)
	return ok && r.Type == automation.InvalidState
}

// Workers get only runs of worker rules, one per scope at a time. Reports extend the
// lease, even across a restart. The next attempt gets the checkpoint, and reports for
// ended attempts are rejected.
func TestWorkers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, testActions{"works": works})
		p.put("works", "")
		p.putVersion("do", "worker", `,"retry":{"max_attempts":3}`, false)
		if work := p.claim(0); work != nil {
			t.Fatalf("claim before any firing = %+v, want nil", work)
		}
		done := make(chan string)
		go func() { // fire during the long poll
			time.Sleep(20 * time.Second)
			done <- p.fire("do", "a", 2, true)[0]
		}()
		begin := time.Now()
		work := p.claim(300)
		id := <-done
		if work == nil || work.Run.ID != id || time.Since(begin) > 21*time.Second || len(work.Events) != 1 || string(work.Events[0].Event.JSON) != `{"type":"ping"}` ||
			string(work.Checkpoint) != "null" || string(work.Params) != "{}" || work.Idempotency != id {
			t.Fatalf("unexpected work after %v: %+v", time.Since(begin), work)
		}
		if next := p.claim(0); next != nil {
			t.Errorf("second claim in the scope = %+v, want nil", next)
		}
		if lease, err := p.report(id, automation.Checkpoint{Epoch: work.Epoch, Step: "one", State: []byte(`{"at":1}`)}); err != nil || lease != 300*time.Second {
			t.Errorf("checkpoint: lease = %v, %v, want 5m", lease, err)
		}
		p.stop()

		p = openTestPool(t, p.path, testActions{})
		time.Sleep(250 * time.Second)
		if lease, err := p.report(id, automation.Heartbeat{Epoch: work.Epoch}); err != nil || lease != 300*time.Second {
			t.Errorf("heartbeat after restart: lease = %v, %v, want 5m", lease, err)
		}
		time.Sleep(250 * time.Second)
		if run := p.run(id); run.Status != store.Running {
			t.Errorf("status after heartbeat = %v, want running", run.Status)
		}
		begin = time.Now()
		run := p.waitStatus(id, store.Retrying) // the lease expires
		if took := run.UpdatedAt.Sub(begin); took > 51*time.Second || run.Reason != "abandoned" {
			t.Errorf("after %v got %+v, want abandoned within 51s", took, run)
		}
		second := p.claim(0)
		if second == nil || second.Run.ID != id || string(second.Checkpoint) != `{"at":1}` || second.Epoch == work.Epoch {
			t.Fatalf("unexpected second attempt: %+v", second)
		}
		for _, late := range []any{
			automation.Heartbeat{Epoch: work.Epoch},
			automation.Checkpoint{Epoch: work.Epoch, Step: "x", State: []byte("1")},
			automation.Completion{Epoch: work.Epoch},
			automation.Breakdown{Epoch: work.Epoch, Error: "x"},
		} {
			if _, err := p.report(id, late); !isInvalidState(err) {
				t.Errorf("%T for an ended attempt: got %v, want invalid_state", late, err)
			}
		}
		if _, err := p.report(id, automation.Completion{Epoch: second.Epoch, Output: []byte(strings.Repeat(" ", store.MaxOutput+1))}); err == nil {
			t.Error("invalid output was accepted")
		}
		for range 2 { // resend, as after a lost response
			if _, err := p.report(id, automation.Breakdown{Epoch: second.Epoch, Error: "no paper", Reason: "paper"}); err != nil {
				t.Error(err)
			}
		}
		third := p.claim(0, "other", "do")
		if third == nil || third.Run.ID != id {
			t.Fatalf("unexpected third attempt: %+v", third)
		}
		for range 2 {
			if _, err := p.report(id, automation.Completion{Epoch: third.Epoch, Output: []byte(`7`)}); err != nil {
				t.Error(err)
			}
		}
		if run := p.run(id); run.Status != store.Succeeded || string(run.Output) != "7" || run.Tried != 3 {
			t.Errorf("got %+v, want success with output 7 after 3 attempts", run)
		}
		last := p.claim(0)
		if last == nil {
			t.Fatal("the next run of the scope was not offered")
		}
		if err := p.operate(automation.CancelRun{RunID: last.Run.ID}); err != nil {
			t.Error(err)
		}
		if _, err := p.report(last.Run.ID, automation.Heartbeat{Epoch: last.Epoch}); !isInvalidState(err) {
			t.Errorf("heartbeat after cancel: got %v, want invalid_state", err)
		}
		go func() {
			time.Sleep(time.Second)
			p.stop()
		}()
		if _, err := p.Claim(t.Context(), testUser, home.Name, automation.Claim{Worker: "w", Wait: 60}); !errors.Is(err, store.ErrClosed) {
			t.Errorf("claim during shutdown: got %v, want ErrClosed", err)
		}
	})
}

// One of many waiting workers gets the run, and most others do not query the store.
func TestManyWorkersWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, testActions{})
		p.putVersion("do", "worker", "", false)
		const workers = 1000
		got := make(chan string, workers)
		for range workers {
			go func() {
				work, err := p.Claim(t.Context(), testUser, home.Name, automation.Claim{Worker: "w", Wait: 60, Lease: 600})
				if err != nil || work == nil {
					got <- fmt.Sprint(err)
					return
				}
				got <- work.Run.ID
			}()
		}
		synctest.Wait()
		before := p.dueQueries.Load()
		id := p.fire("do", "a", 1, true)[0]
		if first := <-got; first != id {
			t.Errorf("first worker got %q, want the run", first)
		}
		synctest.Wait()
		if queries := p.dueQueries.Load() - before; queries > 100 {
			t.Errorf("%d workers caused %d queries, want at most 100", workers, queries)
		}
		for range workers - 1 {
			if other := <-got; other != "<nil>" {
				t.Errorf("another worker got %q, want nothing", other)
			}
		}
	})
}

// A waiting worker gets a run when its retry delay ends, without any other wake-up.
func TestWorkerWaitsForRetry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestPool(t, testActions{})
		p.putVersion("do", "worker", `,"retry":{"backoff":"PT10S"}`, false)
		p.fire("do", "a", 2, false)
		first := p.claim(600).Run.ID
		if _, err := p.report(first, automation.Breakdown{Epoch: 1, Error: "no"}); err != nil {
			t.Fatal(err)
		}
		p.stop()
		p = openTestPool(t, p.path, testActions{})
		p.claim(600) // the other run, which is due immediately
		began := time.Now()
		if again := p.claim(600); again == nil || again.Run.ID != first || time.Since(began) > 11*time.Second {
			t.Errorf("after %v got %+v, want %s after 10s", time.Since(began), again, first)
		}
	})
}
