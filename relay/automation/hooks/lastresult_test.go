package hooks

import (
	"context"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// busyStream repeats one event of another job. A real stream of its length would take too long to write.
type busyStream struct {
	Store
	head  uint64
	event []byte
	read  int // events
}

func linkAt(seq uint64) (link protocol.Link) {
	binary.BigEndian.PutUint64(link[:], seq)
	return link
}

func (s *busyStream) Stream(context.Context, store.Ref) (store.Stream, error) {
	return store.Stream{Head: s.head, Link: linkAt(s.head)}, nil
}

func (s *busyStream) Back(_ context.Context, _ store.Ref, before uint64, limit int) (list []store.Record, _ error) {
	for seq := before - 1; seq > 0 && len(list) < limit; seq-- {
		list = append(list, store.Record{Seq: seq, Link: linkAt(seq), Data: s.event})
	}
	s.read += len(list)
	return list, nil
}

func TestResultSearchIsLimited(t *testing.T) {
	const year = 365 * 24 * 60 * 60 // events, at one per second
	for _, c := range []struct {
		name     string
		size     int    // of an event's data
		searched uint64 // the position of the known result
		released bool   // 0.10 has stored it
		want     string
		maxRead  int
	}{
		{name: "recent", searched: year - 250, want: "ok", maxRead: 250 + searchStep},
		{name: "released", searched: year - 250, released: true, want: "ok", maxRead: maxSearchEvents},
		{name: "many events", searched: 1, maxRead: maxSearchEvents},
		{name: "large events", size: 1 << 20, searched: 1, maxRead: maxSearchBytes>>20 + searchStep},
	} {
		event := `{"type":"ping","data":"` + strings.Repeat("x", c.size) + `"}`
		origin := `"stream_id":"job-reports","actor":{},"causation":null`
		id := []byte(`"1"`)
		s := &busyStream{head: year, event: store.AppendEnvelope(nil, 1, id, store.AppendTime(nil, time.Now()), []byte(origin), id, []byte(event))}

		r := &Registry{store: s}
		hook := admin.Hook{Name: "borg", Stream: "job-reports", Type: "borg"}
		r.insert(newHook(digestOf(""), savedState{Hook: hook, Job: jobResult{Result: "ok", Link: linkAt(c.searched).String(), Words: !c.released}}))

		for range 2 { // the second call must read nothing
			results, err := r.JobResults(t.Context())
			if err != nil || results["borg"] != c.want || s.read > c.maxRead {
				t.Errorf("%s: got %q and %v after %d events, want %q after at most %d", c.name, results, err, s.read, c.want, c.maxRead)
			}
		}
	}
}

// quietJobs returns a registry with n jobs whose results precede 30,000 reports of another job.
func quietJobs(n int) (*Registry, *busyStream) {
	origin := `"stream_id":"job-reports","actor":{},"causation":null`
	id := []byte(`"1"`)
	s := &busyStream{head: 30_000 + uint64(n), event: store.AppendEnvelope(nil, 1, id, store.AppendTime(nil, time.Now()), []byte(origin), id, []byte(`{"type":"ping"}`))}

	r := &Registry{store: s}
	for i := range n {
		name := fmt.Sprint("job", i)
		hook := admin.Hook{Name: name, Stream: "job-reports", Type: name}
		r.insert(newHook(digestOf(name), savedState{Hook: hook, Job: jobResult{Result: "ok", Link: linkAt(uint64(i + 1)).String(), Words: true}}))
	}
	return r, s
}

func TestJobsShareOneSearch(t *testing.T) {
	const count = 20
	r, s := quietJobs(count)
	results, err := r.JobResults(t.Context())
	if err != nil || len(results) != count || s.read > int(s.head) {
		t.Errorf("got %d results and %v after %d events, want %d after at most %d", len(results), err, s.read, count, s.head)
	}
	for name, result := range results {
		if result != "ok" {
			t.Errorf("%s: got %q, want ok", name, result)
		}
	}
}

func BenchmarkJobResults(b *testing.B) {
	for _, count := range []int{2, 20} {
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			for b.Loop() {
				r, _ := quietJobs(count)
				if _, err := r.JobResults(b.Context()); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
