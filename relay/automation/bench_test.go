package automation_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"hearth/relay/automation"
)

// smallEvent is a typical machine-generated event.
const smallEvent = `{"type":"service.error","service":"auth","severity":8,"message":"token check failed","host":"node-17","tags":["a","b"],"ok":true}`

// listBody returns a request body with n copies of event.
func listBody(n int, event string) string {
	return `{"events":[` + strings.Repeat(`{"event":`+event+`},`, n-1) + `{"event":` + event + `}]}`
}

// BenchmarkDecode decodes publish requests with and without white space.
func BenchmarkDecode(b *testing.B) {
	spaced := strings.NewReplacer(`":`, `": `, `,"`, `, "`).Replace(smallEvent)
	for _, c := range []struct {
		name   string
		body   string
		events int
	}{
		{"bare", smallEvent, 1},
		{"bare/spaced", spaced, 1},
		{"events=100", listBody(100, smallEvent), 100},
		{"events=100/spaced", listBody(100, spaced), 100},
		{"type=last", listBody(100, smallEvent[:1]+smallEvent[len(`{"type":"service.error",`):len(smallEvent)-1]+`,"type":"service.error"}`), 100},
	} {
		b.Run(c.name, func(b *testing.B) {
			b.SetBytes(int64(len(c.body)))
			b.ReportAllocs()
			body := make([]byte, len(c.body))
			for b.Loop() {
				copy(body, c.body)
				if _, err := automation.DecodePublication(body); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.N*c.events)/b.Elapsed().Seconds(), "events/s")
		})
	}
}

// BenchmarkPublish publishes with full durability.
func BenchmarkPublish(b *testing.B) {
	for _, c := range []struct {
		name       string
		publishers int
		events     int
		command    bool
	}{
		{"events=1/publishers=16", 16, 1, false},
		{"events=1/publishers=16/command", 16, 1, true},
		{"events=100/publishers=1", 1, 100, false},
		{"events=100/publishers=16", 16, 100, false},
	} {
		b.Run(c.name, func(b *testing.B) {
			p := newService(b)
			body := listBody(c.events, smallEvent)
			var next atomic.Int64
			var wg sync.WaitGroup
			b.ResetTimer()
			for range c.publishers {
				wg.Go(func() {
					for {
						n := next.Add(1)
						if n > int64(b.N) {
							return
						}
						if err := p.publishOnce(n, body, c.command); err != nil {
							b.Error(err)
							return
						}
					}
				})
			}
			wg.Wait()
			b.ReportMetric(float64(b.N*c.events)/b.Elapsed().Seconds(), "events/s")
		})
	}
}

// publishOnce publishes body or, if command is set, one event as command n.
func (p *testService) publishOnce(n int64, body string, command bool) error {
	if command {
		f, err := automation.DecodeFrame([]byte(publishFrame(fmt.Sprint(n), smallEvent)))
		if err != nil {
			return err
		}
		if result := p.Do(context.Background(), user, "bench", f); !result.OK {
			return result.Rejection
		}
		return nil
	}
	events, err := automation.DecodePublication([]byte(body))
	if err != nil {
		return err
	}
	_, err = p.Publish(context.Background(), user, "bench", events)
	return err
}

// BenchmarkRead reads a stream of small events, page by page.
func BenchmarkRead(b *testing.B) {
	const total = 50_000
	p := newService(b)
	for range total / 1000 {
		p.publish(b, "bench", listBody(1000, smallEvent))
	}
	for _, c := range []struct {
		name  string
		limit int
		types []string
	}{
		{"limit=1000", 1000, nil},
		{"limit=10000", 10_000, nil},
		{"limit=1000/filtered", 1000, []string{"service.error"}},
		{"limit=1000/nothing", 1000, []string{"nothing"}},
		{"limit=1", 1, nil},
	} {
		b.Run(c.name, func(b *testing.B) {
			b.ReportAllocs()
			read := uint64(0)
			after := uint64(0)
			for b.Loop() {
				page, err := p.Read(context.Background(), user, "bench", automation.Query{After: after, Limit: &c.limit, Types: c.types})
				if err != nil {
					b.Fatal(err)
				}
				read += page.Cursor.Seq - after
				after = page.Next
				page.Release()
			}
			b.ReportMetric(float64(read)/b.Elapsed().Seconds(), "events/s")
		})
	}
}
