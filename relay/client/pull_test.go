package client

import (
	"bytes"
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/data/seal"
	"hearth/relay/client/internal/state"
	"hearth/relay/protocol"
)

func TestPullAckRead(t *testing.T) {
	f := newFixture(t)
	a := open(t, f.options("p"))
	o := f.withKey(a)
	o.State, o.Key = "", o.Key[:32]
	b := open(t, o)
	send(t, a, "one", "")
	send(t, b, "three")
	check(t, b.Wait(t.Context()))
	for range b.Pull(t.Context()) {
		break
	}
	entries := expect(t, b.Pull(t.Context()), nil, "one", "", "three")
	if entries[0].Own || !entries[2].Own {
		t.Errorf("wrong Own flags: %+v", entries)
	}
	check(t, b.Ack(entries[1].Cursor))
	check(t, b.Ack(entries[0].Cursor))
	expect(t, b.Read(t.Context(), entries[0].Previous, 1), nil, "one")
	expect(t, b.Read(t.Context(), Cursor{}, 0), nil, "one", "", "three")
	receive(t, b, "three")
	receive(t, b)
}

func TestWaitBlocksAfterKeyEntry(t *testing.T) {
	s := open(t, newFixture(t).options("p"))
	check(t, s.ChangePassphrase(t.Context(), "q"))
	receive(t, s)
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	wantError(t, s.Wait(ctx), context.DeadlineExceeded)
}

func TestInvalidEntryStopsPull(t *testing.T) {
	f := newFixture(t)
	first := open(t, f.options("p"))
	forged := first.Key()[32:]
	forged[len(forged)-1]++
	for name, entry := range map[string][]byte{
		"empty": {}, "text": []byte("Lorem"), "forged-lock": forged,
		"other-key": (&seal.Sealer{Key: seal.GenerateKey()}).Seal(nil),
	} {
		o := f.withKey(first)
		o.Stream = name
		s := open(t, o)
		send(t, s, "before")
		f.relay.Load().Append(t, name, 0, entry)
		send(t, s, "after")
		expect(t, s.Pull(t.Context()), ErrCorrupt, "before")
	}
}

func TestInvalidPage(t *testing.T) {
	f := newFixture(t)
	s := open(t, f.options("p"))
	send(t, s, "a", "b")
	for name, change := range map[string]func(*page){
		"gap":        func(p *page) { p.Entries = p.Entries[1:] },
		"empty":      func(p *page) { p.Entries = nil },
		"low head":   func(p *page) { p.Head-- },
		"position":   func(p *page) { p.Entries[1].Seq++ },
		"short link": func(p *page) { p.Entries[1].Link = nil },
		"replayed":   func(p *page) { p.Entries[0].Data = p.Entries[1].Data },
	} {
		f.inject(func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			response := httptest.NewRecorder()
			next.ServeHTTP(response, r)
			var p page
			cbor.Unmarshal(response.Body.Bytes(), &p)
			change(&p)
			cbor.NewEncoder(w).Encode(p)
		})
		t.Run(name, func(t *testing.T) { expect(t, s.Pull(t.Context()), ErrCorrupt) })
	}
}

func FuzzResponse(f *testing.F) {
	after := start(protocol.Identity{1})
	entry := protocol.Entry{Seq: 1, Data: []byte("data"), Link: protocol.NewChain(0, after.Link).Next(0, []byte("data"))}
	f.Add(entry.Append(protocol.AppendPage(nil, after.Stream, 0, 1, 1)), uint64(1))
	f.Add(protocol.Encode(protocol.Problem{Code: protocol.Busy, Message: "\x1b[2J", Retry: new(uint64(1 << 63))}), uint64(0))
	f.Fuzz(func(t *testing.T, body []byte, receipt uint64) {
		if e := newRefusal(http.StatusConflict, body); e.retry < 0 || e.retry > maxRetrySeconds*time.Second || strings.Contains(e.Error(), "\x1b") {
			t.Errorf("refusal %q with delay %v", e, e.retry)
		}
		var p page
		if decoder.Unmarshal(body, &p) != nil || p.verify(after, 10, []state.Receipt{{Seq: receipt}}) != nil {
			return
		}
		for _, e := range p.Entries {
			if e.Seq != 1 || !bytes.Equal(e.Data, entry.Data) {
				t.Errorf("accepted %+v", e)
			}
		}
	})
}

func TestResume(t *testing.T) {
	f := newFixture(t)
	s := open(t, f.options("p"))
	send(t, s, "three", "four")
	entries := receive(t, s, "three", "four")
	check(t, s.Push([]byte("queued")))

	for cursor, want := range map[Cursor][]string{{}: {"three", "four"}, entries[0].Cursor: {"four"}, entries[1].Cursor: nil} {
		check(t, s.Resume(cursor))
		wantError(t, s.Resume(Cursor{Seq: 1}), ErrReplaced)
		s = update(t, s, 0, nil)
		expect(t, s.Pull(t.Context()), nil, want...)
		wantQueued(t, s, 1)
	}
}
