package store_test

import (
	"errors"
	"io/fs"
	"strings"
	"testing"

	"hearth/internal/base/cause"
	"hearth/relay/protocol"
	"hearth/relay/store"

	"github.com/google/go-cmp/cmp"
)

func TestStateDiffers(t *testing.T) {
	id := protocol.Identity{1}
	at := func(id protocol.Identity, seq uint64) *protocol.Cursor {
		return &protocol.Cursor{Stream: id, Seq: seq, Link: protocol.Link{9}}
	}
	here := store.State{Stream: id, Head: 5}
	for _, c := range []struct {
		name  string
		state store.State
		from  *protocol.Cursor
		want  bool
	}{
		{"no cursor, no stream", store.State{}, nil, false},
		{"no cursor, existing stream", here, nil, true},
		{"at the head with any link", here, at(id, 5), false},
		{"before the head", here, at(id, 4), true},
		{"past the head", here, at(id, 6), true},
		{"at the start", here, at(id, 0), true},
		{"another identity", here, at(protocol.Identity{2}, 5), true},
		{"missing stream", store.State{}, at(id, 5), true},
		{"missing stream, cursor at the start", store.State{}, at(id, 0), true},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := c.state.Differs(c.from); got != c.want {
				t.Errorf("Differs = %t, want the opposite", got)
			}
		})
	}
}

// All iterates across chunks, can stop early, and ends with an error at a corrupt entry.
func TestPageAll(t *testing.T) {
	var want []protocol.Entry
	var chunks [][]byte
	for chunk := range 3 {
		var wire []byte
		for i := range chunk + 1 {
			e := protocol.Entry{Seq: uint64(len(want) + 1), Data: []byte{byte(i)}}
			want = append(want, e)
			wire = e.Append(wire)
		}
		chunks = append(chunks, wire)
	}
	var got []protocol.Entry
	for e, err := range (store.Page{Wire: chunks}).All() {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, e)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("entries (-want +got):\n%s", diff)
	}
	for range (store.Page{Wire: chunks}).All() {
		break
	}

	chunks[1] = chunks[1][:len(chunks[1])-1]
	var errs []error
	for _, err := range (store.Page{Wire: chunks}).All() {
		errs = append(errs, err)
	}
	if len(errs) != 3 || errs[0] != nil || errs[1] != nil || errs[2] == nil {
		t.Errorf("got errors %v, want one for the third entry only", errs)
	}
}

// Error messages include the details that a user needs.
func TestErrors(t *testing.T) {
	ref := store.Ref{Space: "default", Name: "notes"}
	for _, c := range []struct {
		err  error
		want []string
	}{
		{&store.NotFoundError{Ref: ref}, []string{`stream "notes" not found`}},
		{&store.NotFoundError{Ref: ref, Seq: 7}, []string{"notes", "no entry 7"}},
		{&store.ReplacedError{Ref: ref, Now: protocol.Identity{0xab}}, []string{"notes", "ab000000", "instead of 00000000"}},
		{&store.AheadError{Ref: ref, Seq: 9, Head: 3}, []string{"notes", "9", "3"}},
		{&store.DivergedError{Ref: ref, Seq: 9}, []string{"notes", "9"}},
		{&store.EpochBehindError{Ref: ref, Batch: 1, Epoch: 2}, []string{"notes", "epoch 1", "2", "update"}},
		{&store.OutOfPlaceError{Ref: ref, First: 9, Head: 3}, []string{"notes", "9", "3"}},
		{&store.WrongKindError{Ref: ref, Kind: store.Events}, []string{"notes", "holds events", "reflexr.v1"}},
		{&store.WrongKindError{Ref: ref, Kind: store.Entries}, []string{"notes", "holds opaque entries", "v1"}},
		{&store.CorruptError{Ref: ref, Seq: 9, Reason: "why"}, []string{"notes", "9", "why", "verify --repair"}},
		{&store.FullError{Err: fs.ErrClosed}, []string{"storage is full", fs.ErrClosed.Error()}},
	} {
		for _, want := range c.want {
			if !strings.Contains(cause.Text(c.err), want) {
				t.Errorf("%T: got %q, want it to contain %q", c.err, c.err, want)
			}
		}
	}
	if !errors.Is(&store.FullError{Err: fs.ErrClosed}, fs.ErrClosed) {
		t.Error("FullError does not unwrap to its cause")
	}
}
