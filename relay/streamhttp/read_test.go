package streamhttp_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
)

// seqs returns the positions in a page.
func (p page) seqs() []uint64 {
	s := []uint64{}
	for _, e := range p.Entries {
		s = append(s, e.Seq)
	}
	return s
}

// A page holds up to limit entries after the cursor.
func TestPages(t *testing.T) {
	r := start(t)
	w := r.writeEntries(t, "notes", "a", "b", "c", "d")
	all := r.read(t, "notes", "")
	genesis := protocol.Genesis(protocol.Identity(w.Stream))
	at := func(seq int) string {
		if seq == 0 {
			return "after=" + cursor(0, w.Stream, genesis[:])
		}
		return "after=" + cursor(uint64(seq), w.Stream, all.Entries[seq-1].Hash)
	}
	for _, tt := range []struct {
		query string
		want  []uint64
	}{
		{"", []uint64{1, 2, 3, 4}},
		{"?", []uint64{1, 2, 3, 4}},
		{"?limit=2", []uint64{1, 2}},
		{"?limit=002", []uint64{1, 2}},
		{"?limit=%2B2", []uint64{1, 2}},
		{"?&limit=2&", []uint64{1, 2}},
		{"?lim%69t=%32", []uint64{1, 2}},
		{"?limit=10000", []uint64{1, 2, 3, 4}},
		{"?" + at(0), []uint64{1, 2, 3, 4}},
		{"?" + at(1), []uint64{2, 3, 4}},
		{"?limit=1&" + at(2), []uint64{3}},
		{"?" + at(4), []uint64{}},
	} {
		t.Run(tt.query, func(t *testing.T) {
			p := r.read(t, "notes", tt.query)
			if diff := cmp.Diff(tt.want, p.seqs()); diff != "" || p.Head != 4 {
				t.Errorf("got head %d, want 4; positions (-want +got):\n%s", p.Head, diff)
			}
		})
	}
}

// A page made of many chunks of different sizes arrives complete and in order.
func TestMultiChunkPage(t *testing.T) {
	r := start(t)
	var want []string
	for i := range 60 {
		entry := fmt.Sprintf("%d%s", i, data(i*i*20)) // up to 70 kB
		want = append(want, entry)
		r.writeEntries(t, "notes", entry)
	}
	var got []string
	for _, e := range r.read(t, "notes", "").Entries {
		got = append(got, string(e.Data))
	}
	if !slices.Equal(want, got) {
		t.Errorf("got %d entries that differ from those written", len(got))
	}
}

// An exhausted budget for large pages does not block small ones. A blocked page is read
// again when memory is available.
func TestSmallPagesPassLargeOnes(t *testing.T) {
	r := start(t)
	r.writeEntries(t, "notes", "a", "b")
	r.write(t, "films", batch{Entries: [][]byte{data(1 << 20)}})
	slow, err := r.sending.Reserve(t.Context(), 32<<20)
	if err != nil {
		t.Fatal(err)
	}
	large := r.dial(t)
	large.send(t, "GET "+path("films")+" HTTP/1.1\r\nHost: localhost\r\n\r\n")
	for range 20 {
		if p := r.read(t, "notes", ""); len(p.Entries) != 2 {
			t.Errorf("%d entries, want 2", len(p.Entries))
		}
	}
	r.write(t, "films", batch{Entries: [][]byte{data(1 << 20)}})
	reading, err := r.budget.Reserve(t.Context(), 64<<20) // waits for a read that began before the write
	if err != nil {
		t.Fatal(err)
	}
	reading.Release()
	slow.Release()
	p := decode[page](t, large.receive(t, http.MethodGet).body)
	if p.Head != 2 || len(p.Entries) != 2 {
		t.Errorf("got head %d and %d entries, want 2 and 2", p.Head, len(p.Entries))
	}
	all, err := r.sending.Reserve(t.Context(), 32<<20)
	if err != nil {
		t.Fatalf("memory reservation leaked: %v", err)
	}
	all.Release()
}

func TestDefaultLimit(t *testing.T) {
	r := start(t)
	entries := make([][]byte, 1001)
	for i := range entries {
		entries[i] = []byte{byte(i)}
	}
	r.write(t, "notes", batch{Epoch: 1, Entries: entries})
	if p := r.read(t, "notes", ""); len(p.Entries) != 1000 || p.Head != 1001 {
		t.Errorf("got %d of %d entries, want 1000 of 1001", len(p.Entries), p.Head)
	}
}

// A page holds at most 8 MiB of entries, but always at least one entry.
func TestPageBytes(t *testing.T) {
	needtest.Long(t, "stores 75 MiB")
	for name, tt := range map[string]struct {
		sizes []int
		want  int // entries in the first page
	}{
		"nine of 1 MiB":        {[]int{1 << 20, 1 << 20, 1 << 20, 1 << 20, 1 << 20, 1 << 20, 1 << 20, 1 << 20, 1 << 20}, 8},
		"two of 5 MiB":         {[]int{5 << 20, 5 << 20}, 1},
		"largest entry first":  {[]int{protocol.MaxEntry, 1}, 1},
		"largest entry second": {[]int{1, protocol.MaxEntry}, 1},
		"exactly 8 MiB":        {[]int{8<<20 - 1, 1, 1}, 2},
		"one byte over":        {[]int{8<<20 + 1, 1}, 1},
		"empty entries":        {[]int{8 << 20, 0, 0}, 3},
	} {
		t.Run(name, func(t *testing.T) {
			r := start(t)
			for _, size := range tt.sizes {
				r.write(t, "notes", batch{Epoch: 1, Entries: [][]byte{data(size)}})
			}
			query, first, seen := "", true, 0
			for seen < len(tt.sizes) {
				p := r.read(t, "notes", query)
				if first && len(p.Entries) != tt.want {
					t.Errorf("%d entries in the first page, want %d", len(p.Entries), tt.want)
				}
				for _, e := range p.Entries {
					if len(e.Data) != tt.sizes[seen] {
						t.Errorf("entry %d has the wrong size %d", seen+1, len(e.Data))
					}
					seen++
				}
				query, first = "?after="+p.after(), false
			}
		})
	}
}

func TestHead(t *testing.T) {
	r := start(t)
	r.writeEntries(t, "notes", "a", "b")
	get := r.do(t, http.MethodGet, path("notes"), nil, nil)
	head := r.do(t, http.MethodHead, path("notes"), nil, nil)
	if head.status != http.StatusOK || head.header.Get("Content-Length") != get.header.Get("Content-Length") ||
		head.header.Get("Content-Type") != "application/cbor" {
		t.Errorf("got status %d, headers %v, want the same as for GET", head.status, head.header)
	}
}
