package automation_test

import (
	"context"
	"testing"

	"hearth/relay/automation"
	"hearth/relay/guard"
)

// watchCounter counts the calls to Watch that have not been stopped.
type watchCounter struct{ n int }

func (c *watchCounter) Watch(context.Context) (stop func()) {
	c.n++
	return func() { c.n-- }
}

func (*watchCounter) Release(context.Context) {}

// A follower that can receive stream_moved watches it for as long as it is subscribed.
func TestFollowerWatchesMoves(t *testing.T) {
	var watches watchCounter
	s := newService(t)
	s.Service = automation.New(automation.Options{Store: s.store, Hub: s.hub, Pages: guard.NewBudget(64 << 20), Moves: &watches})

	for _, c := range []struct {
		stream string
		hello  automation.Hello
		want   int
	}{
		{automation.RelayStream, automation.Hello{}, 1},
		{automation.RelayStream, automation.Hello{Types: &[]string{"noticed", "stream_moved"}}, 1},
		{automation.RelayStream, automation.Hello{Types: &[]string{"noticed"}}, 0},
		{automation.RelayStream, automation.Hello{ResumeCursor: "invalid"}, 0},
		{"house", automation.Hello{}, 0},
	} {
		f, err := s.follow(t.Context(), automation.Follower{Stream: c.stream, Hello: c.hello})
		during := watches.n
		if err == nil {
			f.Stop()
		}
		if during != c.want || watches.n != 0 {
			t.Errorf("%+v: got %d watches, and %d afterwards: %v", c, during, watches.n, err)
		}
	}
}
