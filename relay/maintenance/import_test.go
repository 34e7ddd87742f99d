package maintenance_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"
	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"hearth/internal/base/cause"
	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/relaytest"
	"hearth/relay/store"
	"hearth/relay/store/archive"
)

// streamsOf strips an archive's manifest and checksum, which vary with the relay and the
// time.
func streamsOf(file []byte) []byte {
	const magic, head, sum = 16, 1 + 4, 32
	return file[magic+head+int(binary.BigEndian.Uint32(file[magic+1:])) : len(file)-sum]
}

// drawBatches appends random batches of every kind with non-decreasing epochs.
func drawBatches(t *rapid.T, srv *relaytest.Server, name string, epoch *uint32) {
	for range rapid.IntRange(1, 5).Draw(t, "batches") {
		*epoch += rapid.Uint32Range(0, 2).Draw(t, "epoch")
		prefix := rapid.SampledFrom([]string{"", "S\x01", "L\x01"}).Draw(t, "prefix")
		var entries [][]byte
		for range rapid.IntRange(1, 4).Draw(t, "entries") {
			data := prefix + fmt.Sprint(rapid.Uint64().Draw(t, "data"))
			size := rapid.SampledFrom([]int{1, 1, 3, 100_000}).Draw(t, "size")
			entries = append(entries, []byte(strings.Repeat(data, 1+size/20)))
		}
		if prefix == "" && rapid.Bool().Draw(t, "empty") {
			entries = append(entries, []byte{})
		}
		body, err := cbor.Marshal(relaytest.Batch{Epoch: *epoch, Entries: entries})
		if err != nil {
			t.Fatal(err)
		}
		var written relaytest.Written
		status, err := relaytest.Request(srv.Client, http.MethodPost, srv.URL+"/v1/streams/"+name+"/entries", body, &written)
		if err != nil || status != http.StatusOK {
			t.Fatalf("status %d, %v", status, err)
		}
	}
}

// A round trip preserves identity, head, link, times and cursors, and a second export is
// byte-identical. An import adds only the missing entries.
func TestExportImportRoundTrip(t *testing.T) {
	needtest.Long(t, "slow")
	from, to, parts := relaytest.Start(t, t.TempDir()), relaytest.Start(t, t.TempDir()), relaytest.Start(t, t.TempDir())
	names := 0
	rapid.Check(t, func(t *rapid.T) {
		names++
		name, epoch := fmt.Sprint("stream-", names), uint32(0)
		drawBatches(t, from, name, &epoch)
		early := from.Export(t, name)
		drawBatches(t, from, name, &epoch)
		late := from.Export(t, name)
		want := from.Stream(t, name)

		got := to.Import(t, late)
		if diff := cmp.Diff([]admin.Imported{{StreamRef: relaytest.Ref(name), Archived: want.Head, Head: want.Head}}, got); diff != "" {
			t.Fatalf("imported (-want +got):\n%s", diff)
		}
		if !bytes.Equal(streamsOf(late), streamsOf(to.Export(t, name))) {
			t.Fatal("second export differs from the first")
		}
		before := parts.Import(t, early)[0].Head
		if got := parts.Import(t, late)[0]; got.Before != before || got.Head != want.Head {
			t.Fatalf("import after position %d = %+v", before, got)
		}
		if got := parts.Import(t, early)[0]; got.Before != want.Head || got.Head != want.Head {
			t.Fatalf("import of a prefix = %+v, want no change", got)
		}
		for _, srv := range []*relaytest.Server{to, parts} {
			got := srv.Stream(t, name)
			got.Hour, want.Hour = admin.Hour{}, admin.Hour{}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Fatalf("stream (-want +got):\n%s", diff)
			}
			seq := rapid.Uint64Range(1, want.Head).Draw(t, "cursor")
			entries, err := from.Owner().Entries(context.Background(), relaytest.Ref(name), seq+1, 1)
			if err != nil {
				t.Fatal(err)
			}
			verdict, err := srv.Owner().Check(context.Background(), relaytest.Ref(name), fmt.Sprintf("%d.%s.%s", seq, want.Identity, entries[0].Link))
			if err != nil || verdict.Answer != admin.AnswerEntries || verdict.Behind != want.Head-seq {
				t.Fatalf("Check at position %d = %+v, %v", seq, verdict, err)
			}
		}
	})
	for _, srv := range []*relaytest.Server{to, parts} {
		v, err := srv.Owner().Verify(t.Context(), admin.StreamRef{}, nil)
		if err != nil || !v.Sound() || v.Streams != names {
			t.Errorf("Verify = %+v, %v", v, err)
		}
	}
}

// One conflicting stream fails the whole import, with a reason and a hint.
func TestImportConflict(t *testing.T) {
	from := relaytest.Start(t, t.TempDir())
	from.Append(t, "notes", 0, []byte("one"), []byte("two"))
	from.Append(t, "others", 0, []byte("one"))
	early := from.Export(t, "notes")
	from.Append(t, "notes", 0, []byte("here"))
	file := from.Export(t, "others", "notes")
	for name, test := range map[string]struct {
		prepare func(*relaytest.Server)
		why     string
	}{
		"different identity": {func(srv *relaytest.Server) { srv.Append(t, "notes", 0, []byte("one"), []byte("two")) }, "a different stream has that name"},
		"same length": {func(srv *relaytest.Server) {
			srv.Import(t, early)
			srv.Append(t, "notes", 0, []byte("there"))
		}, "differ at position 3 or before"},
		"further": {func(srv *relaytest.Server) {
			srv.Import(t, early)
			srv.Append(t, "notes", 0, []byte("there"), []byte("and more"))
		}, "differ at position 3 or before"},
	} {
		t.Run(name, func(t *testing.T) {
			to := relaytest.Start(t, t.TempDir())
			test.prepare(to)
			before := to.Export(t, "notes")
			_, err := to.Owner().Import(t.Context(), bytes.NewReader(file))
			refused, ok := errors.AsType[*admin.ImportError](err)
			if !ok || !strings.Contains(refused.Reason, test.why) || refused.Advice == "" {
				t.Fatalf("got %v, want an ImportError with a reason and a hint", err)
			}
			if !bytes.Equal(streamsOf(before), streamsOf(to.Export(t, "notes"))) {
				t.Error("the stream changed")
			}
			if _, err := to.Owner().Stream(t.Context(), relaytest.Ref("others")); !errors.Is(err, admin.ErrNotFound) {
				t.Errorf("another stream was imported: %v", err)
			}
		})
	}
}

// A local head in the middle of an archived batch is a conflict, even though links do not
// cover batch boundaries.
func TestImportTorn(t *testing.T) {
	from, to := relaytest.Start(t, t.TempDir()), relaytest.Start(t, t.TempDir())
	from.Append(t, "notes", 0, []byte("one"), []byte("two"))
	to.Import(t, from.Export(t, "notes"))
	from.Append(t, "notes", 0, []byte("three"))
	torn := withoutBatchEnd(t, from.Export(t, "notes"), 2)
	if _, err := to.Owner().Import(t.Context(), bytes.NewReader(torn)); !cause.Has[*admin.ImportError](err) {
		t.Errorf("got %v, want an ImportError", err)
	}
	if got := to.Stream(t, "notes"); got.Head != 2 {
		t.Errorf("stream = %+v, want head 2", got)
	}
	empty := relaytest.Start(t, t.TempDir())
	if got := empty.Import(t, torn); got[0].Head != 3 { // the archive itself is valid
		t.Errorf("import into an empty relay = %+v, want head 3", got)
	}
}

// withoutBatchEnd returns a copy of an archive without the batch boundary at seq.
func withoutBatchEnd(t *testing.T, file []byte, seq uint64) []byte {
	t.Helper()
	r, err := archive.NewReader(bytes.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	w, err := archive.NewWriter(&out, r.Manifest())
	for err == nil {
		var record archive.Record
		if record, err = r.Next(); err != nil {
			break
		}
		if record.Stream != nil {
			err = w.Stream(*record.Stream)
			continue
		}
		run := *record.Segment
		run.Wire = nil
		for e, decodeErr := range (store.Page{Wire: [][]byte{record.Segment.Wire}}).All() {
			e.EndsBatch = e.EndsBatch && e.Seq != seq
			run.Wire, err = e.Append(run.Wire), errors.Join(err, decodeErr)
		}
		err = errors.Join(err, w.Segment(run))
	}
	if closing := w.Close(); !errors.Is(err, io.EOF) || closing != nil {
		t.Fatal(err, closing)
	}
	return out.Bytes()
}

// A corrupt archive is refused with the offset of the error and leaves no trace.
func TestImportCorrupt(t *testing.T) {
	from := relaytest.Start(t, t.TempDir())
	for i := range 5 {
		from.Append(t, "notes", uint32(i), []byte("S\x01one"), bytes.Repeat([]byte("two"), 100))
	}
	file := from.Export(t, "notes")
	dir := t.TempDir()
	to := relaytest.Start(t, dir)
	rapid.Check(t, func(t *rapid.T) {
		corrupt := bytes.Clone(file)
		at := rapid.IntRange(16, len(file)-1).Draw(t, "at")
		switch rapid.IntRange(0, 2).Draw(t, "how") {
		case 0:
			corrupt[at] ^= 1 << rapid.IntRange(0, 7).Draw(t, "bit")
		case 1:
			corrupt = corrupt[:at]
		default:
			corrupt = append(corrupt, corrupt[:at]...)
		}
		_, err := to.Owner().Import(context.Background(), bytes.NewReader(corrupt))
		refused, ok := errors.AsType[*admin.ImportError](err)
		if !ok || !strings.Contains(refused.Reason, "at byte ") || refused.Advice == "" {
			t.Fatalf("got %v, want an ImportError with an offset and a hint", err)
		}
	})
	if _, err := to.Owner().Stream(t.Context(), relaytest.Ref("notes")); !errors.Is(err, admin.ErrNotFound) {
		t.Errorf("Stream: got %v, want ErrNotFound", err)
	}
	left, err := filepath.Glob(filepath.Join(dir, "import*"))
	if err != nil || len(left) > 0 {
		t.Errorf("leftover files: %v, %v", left, err)
	}
	if got := to.Import(t, file); got[0].Head != 10 {
		t.Errorf("import of the intact archive = %+v, want head 10", got)
	}
}

// An export writes nothing if a stream is missing. A stopped relay exports the same data
// as a running one.
func TestExport(t *testing.T) {
	dir := t.TempDir()
	r, err := relay.Open(t.Context(), dir, relay.Options{})
	if err != nil {
		t.Fatal(err)
	}
	srv := relaytest.Start(t, t.TempDir())
	srv.Append(t, "notes", 0, []byte("one"))
	file := srv.Export(t, "notes")
	if _, err := r.Owner().Import(t.Context(), bytes.NewReader(file)); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	both := []admin.StreamRef{relaytest.Ref("notes"), relaytest.Ref("none")}
	if err := r.Owner().Export(t.Context(), &out, both); !errors.Is(err, admin.ErrNotFound) || out.Len() > 0 {
		t.Errorf("got %v and %d bytes, want ErrNotFound and no output", err, out.Len())
	}
	if err := r.Shutdown(t.Context()); err != nil {
		t.Fatal(err)
	}
	stopped, err := relay.OpenReadOnly(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	err = stopped.Export(t.Context(), &out, both[:1])
	if err := errors.Join(err, stopped.Close()); err != nil || !bytes.Equal(streamsOf(file), streamsOf(out.Bytes())) {
		t.Errorf("read-only export differs: %v, %d bytes", err, out.Len())
	}
}

// Importing a backup imports only its streams. An encrypted backup is refused with a
// clear error.
func TestImportBackup(t *testing.T) {
	from, to, folder := relaytest.Start(t, t.TempDir()), relaytest.Start(t, t.TempDir()), t.TempDir()
	from.Append(t, "notes", 0, []byte("one"))
	from.Append(t, "tasks", 0, []byte("two"), []byte("three"))
	b, err := from.Owner().BackUp(t.Context(), folder, nil)
	if err != nil {
		t.Fatal(err)
	}
	file, err := os.ReadFile(filepath.Join(folder, b.Name))
	if err != nil {
		t.Fatal(err)
	}
	want := []admin.Imported{
		{StreamRef: relaytest.Ref("notes"), Archived: 1, Head: 1}, {StreamRef: relaytest.Ref("tasks"), Archived: 2, Head: 2},
	}
	if diff := cmp.Diff(want, to.Import(t, file)); diff != "" {
		t.Errorf("imported (-want +got):\n%s", diff)
	}
	_, err = to.Owner().Import(t.Context(), strings.NewReader("age-encryption.org/v1\n-> X25519 "))
	refused, ok := errors.AsType[*admin.ImportError](err)
	if !ok || !strings.Contains(refused.Reason, "it is encrypted") || !strings.Contains(refused.Advice, "hearth restore") {
		t.Errorf("got %v, want an ImportError about encryption", err)
	}
}
