package overview

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestHeads(t *testing.T) {
	s := openOverview(t, screentest.New(t))
	ref := admin.StreamRef{Space: format.DefaultSpace, Name: "notes"}
	var notes admin.Stream
	for _, head := range []string{"2", "4"} {
		s.Write("notes", "one", "two")
		s.Reload()

		var err error
		notes, err = s.Env.Owner.Stream(t.Context(), ref)
		if err != nil {
			t.Fatal(err)
		}
		uitest.WantText(t, s.View.heads.content, "notes "+head+" "+notes.Link[:8]+"… just now")
	}

	uitest.TapText(t, s.View.Content(), "notes")
	if want := []shell.Link{{To: shell.ToStream, Stream: ref}}; !reflect.DeepEqual(s.Links, want) {
		t.Errorf("links = %+v, want %+v", s.Links, want)
	}

	s.Env.State.HiddenStreams = map[string]bool{notes.Identity: true}
	s.Reload()
	uitest.WantText(t, s.View.heads.content, "Streams 1 hidden")
	uitest.WantNoText(t, s.View.Content(), "Next steps")
}

func TestLatestStreams(t *testing.T) {
	names := []string{admin.RecoveryStream, admin.RelayStream, "a", "b", "c", "d", "e", "f", "g"}
	written := []int64{9, 9, 3, 1, 8, 4, 3, 3, 7}
	all := make([]admin.Stream, len(names))
	for i := range all {
		all[i].Name = names[i]
		all[i].WrittenAt = time.Unix(written[i], 0)
	}

	var got []string
	for _, s := range latestStreams(all) {
		got = append(got, s.Name)
	}
	if want := []string{"a", "c", "d", "e", "g"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if n := countStreams(all); n != 7 {
		t.Errorf("count = %d, want 7", n)
	}
}

// manyStreams is a relay with ten pages of streams.
type manyStreams struct {
	admin.Owner
	all      []admin.Stream
	listings int
}

func openManyStreams(t *testing.T) (*screentest.Fixture[*Screen], *manyStreams) {
	t.Helper()
	h := screentest.New(t)
	relay := &manyStreams{Owner: h.Env.Owner, all: make([]admin.Stream, 10_000)}
	for i := range relay.all {
		relay.all[i].StreamRef = admin.StreamRef{Space: format.DefaultSpace, Name: fmt.Sprintf("%05d", i)}
	}
	h.Env.Owner = relay
	return openOverview(t, h), relay
}

func (m *manyStreams) index(ref admin.StreamRef) int {
	return slices.IndexFunc(m.all, func(s admin.Stream) bool { return s.StreamRef == ref })
}

func (m *manyStreams) Streams(_ context.Context, after admin.StreamRef, limit int) ([]admin.Stream, error) {
	if after.Name == "" {
		m.listings++
	}
	rest := m.all[m.index(after)+1:]
	return rest[:min(len(rest), limit)], nil
}

func (m *manyStreams) Stream(_ context.Context, ref admin.StreamRef) (admin.Stream, error) {
	i := m.index(ref)
	if i < 0 {
		return admin.Stream{}, admin.ErrNotFound
	}
	return m.all[i], nil
}

func TestManyStreamsAreListedRarely(t *testing.T) {
	s, relay := openManyStreams(t)
	for range 30 {
		s.Now = s.Now.Add(time.Second)
		s.Reload()
	}
	if relay.listings != 2 {
		t.Errorf("got %d listings in 30 seconds, want 2", relay.listings)
	}
}

// A displayed head changes at once. Another stream appears with the next listing, which needs no
// further write.
func TestManyStreamsStayLive(t *testing.T) {
	s, relay := openManyStreams(t)
	card := s.View.heads.content
	relay.all[2].Head = 71
	relay.all[9_000].Head = 72
	relay.all[9_000].WrittenAt = s.Now
	s.Reload()
	uitest.WantText(t, card, "9,995 more", "00002 71")
	if relay.listings != 1 || !s.View.NeedsPolling() {
		t.Errorf("%d listings, polling %t; want 1 and polling", relay.listings, s.View.NeedsPolling())
	}

	s.Now = s.Now.Add(30 * time.Second)
	s.Reload()
	uitest.WantText(t, card, "09000 72")
	if s.View.NeedsPolling() {
		t.Error("the screen still polls after the listing")
	}

	relay.all = relay.all[1:] // erased
	s.Reload()
	uitest.WantNoText(t, card, "00000")
}
