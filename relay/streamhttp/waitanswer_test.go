package streamhttp

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/protocol"
)

func TestAnswerIsSharedOnlyIfEqual(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		heads := func() []protocol.Head { return []protocol.Head{{Stream: "a", ID: &protocol.Identity{1}, Head: 1}} }
		h := new(Handler)
		if first := h.answerFor(heads()); h.answerFor(heads()) != first {
			t.Error("equal heads were encoded twice")
		}

		for _, other := range [][]protocol.Head{
			{},
			{{Stream: "b", ID: &protocol.Identity{1}, Head: 1}},
			{{Stream: "a", ID: &protocol.Identity{2}, Head: 1}},
			{{Stream: "a", ID: &protocol.Identity{1}, Head: 2}},
			{{Stream: "a", Head: 1}},
		} {
			h.answerFor(heads())
			if got, want := h.answerFor(other).body, protocol.Encode(protocol.Heads{Heads: other}); !bytes.Equal(got, want) {
				t.Errorf("%+v: got %x, want %x", other, got, want)
			}
		}

		before := h.answerFor(heads()).date[0]
		time.Sleep(time.Second)
		if after := h.answerFor(heads()).date[0]; after == before {
			t.Errorf("the date is still %s", after)
		}
	})
}
