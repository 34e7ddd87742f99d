package eventmcp_test

import (
	"slices"
	"testing"

	"hearth/relay/automation"
	"hearth/relay/automation/eventmcp"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Only the owner lists streams, and only the event streams of one space.
func TestListStreams(t *testing.T) {
	r := start(t)
	owner := r.connect(credentials{token: ownerToken}, nil)
	for _, name := range []string{"garden", "attic", "home"} {
		r.call(owner, "publish_event", `{"stream_id":"`+name+`","event":{"type":"a"}}`, nil)
	}
	r.call(r.connect(credentials{token: ownerToken, space: "guests"}, nil), "publish_event", `{"stream_id":"hut","event":{"type":"a"}}`, nil)
	entries := store.Append{Space: "default", Name: "diary", Batch: protocol.Batch{Entries: protocol.NewEntries([]byte("x"))}}
	if _, err := r.store.Append(t.Context(), entries); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		arguments, after string
		want             []string
	}{
		{`{}`, "", []string{"attic", "garden", "home"}},
		{`{"limit":2}`, "garden", []string{"attic", "garden"}},
		{`{"limit":1,"after":"garden"}`, "", []string{"home"}},
		{`{"after":"home"}`, "", nil},
	} {
		var page eventmcp.Streams
		if rejection := r.call(owner, "list_streams", c.arguments, &page); rejection != nil {
			t.Fatal(rejection)
		}

		var got []string
		for _, s := range page.Streams {
			got = append(got, s.StreamID)
		}
		if !slices.Equal(got, c.want) || page.After != c.after {
			t.Errorf("%s: got %+v, want %v and after %q", c.arguments, page, c.want, c.after)
		}
	}

	if got := r.call(r.connect(credentials{}, nil), "list_streams", `{}`, nil); got == nil || got.Type != automation.Forbidden {
		t.Errorf("without the owner token: got %v, want forbidden", got)
	}
}
