package sqlite_test

import (
	"fmt"
	"testing"

	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// Every read that includes an altered event fails and marks the stream, wherever it starts.
func TestAlteredEvent(t *testing.T) {
	t.Parallel()
	ref := named("meter")
	intact := tempPath(t)
	s := open(t, intact, sqlite.Options{})
	for segment := range 3 {
		p := publishRequest(ref.Name, numberedIDs(fmt.Sprintf("id%d.", segment), 2)...)
		for i := range p.Events {
			p.Events[i].JSON = fmt.Appendf(nil, `{"type":"reading","value":"mark %d"}`, 2*segment+i+1)
		}
		publish(t, s, p)
	}
	closeStore(t, s)

	page := func(s *sqlite.Store, req store.Read) (protocol.Cursor, error) {
		req.Ref = ref
		req.Bytes = protocol.MaxPageData
		p, err := s.Page(t.Context(), req)
		defer p.Release()
		return p.Cursor(), err
	}
	reads := map[string]func(s *sqlite.Store, seq uint64) error{
		"from the start": func(s *sqlite.Store, _ uint64) error {
			_, err := page(s, store.Read{Entries: 100})
			return err
		},
		"after a position": func(s *sqlite.Store, seq uint64) error {
			_, err := page(s, store.Read{Behind: seq - 1, Entries: 1})
			return err
		},
		"after the previous page": func(s *sqlite.Store, seq uint64) error {
			end, err := page(s, store.Read{Entries: int(seq - 1)})
			if err != nil {
				return fmt.Errorf("the intact events: %v", err) //nolint:errorlint // It must not pass for the expected error.
			}
			_, err = page(s, store.Read{After: &end, Entries: 1})
			return err
		},
		"backward from the head": func(s *sqlite.Store, _ uint64) error {
			_, err := s.Back(t.Context(), ref, 0, 100)
			return err
		},
		"by position": func(s *sqlite.Store, seq uint64) error {
			_, err := s.Record(t.Context(), ref, seq)
			return err
		},
		"by ID": func(s *sqlite.Store, seq uint64) error {
			_, err := s.Find(t.Context(), ref, fmt.Sprintf("id%d.%d", (seq-1)/2, (seq-1)%2))
			return err
		},
	}

	for name, read := range reads {
		for _, seq := range []uint64{1, 3, 4, 6} { // starts and ends of segments
			t.Run(fmt.Sprint(name, " ", seq), func(t *testing.T) {
				path := snapshot(t, intact)
				flipByte(t, path, fmt.Sprint("mark ", seq), 0)
				s := open(t, path, sqlite.Options{})

				corrupt := wantError[*store.CorruptError](t, read(s, seq))
				if corrupt.Seq != seq {
					t.Errorf("got %v, want position %d", corrupt, seq)
				}
				if len(s.Damaged()) != 1 {
					t.Errorf("Damaged = %v, want the stream", s.Damaged())
				}
			})
		}
	}
}
