package adminhttp_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/relay/adminhttp"
)

// fakeArchives is an owner with scripted Export and Import.
type fakeArchives struct {
	admin.Owner
	export   func(to io.Writer, streams []admin.StreamRef) error
	imported func(from io.Reader) ([]admin.Imported, error)
}

func (a fakeArchives) Export(_ context.Context, to io.Writer, streams []admin.StreamRef) error {
	return a.export(to, streams)
}

func (a fakeArchives) Import(_ context.Context, from io.Reader) ([]admin.Imported, error) {
	return a.imported(from)
}

func TestExportImport(t *testing.T) {
	r, url := start(t)
	write(t, url, "notes", "one", "two")
	write(t, url, "tasks", "three")
	c, ctx := client(t, r, url), t.Context()
	streams := []admin.StreamRef{{Space: "default", Name: "notes"}, {Space: "default", Name: "tasks"}}
	var file bytes.Buffer
	if err := c.Export(ctx, &file, streams); err != nil {
		t.Fatal(err)
	}
	other, otherURL := start(t)
	got, err := client(t, other, otherURL).Import(ctx, &file)
	want := []admin.Imported{{StreamRef: streams[0], Archived: 2, Head: 2}, {StreamRef: streams[1], Archived: 1, Head: 1}}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v (-want +got):\n%s", err, diff)
	}
	if err := c.Export(ctx, &file, []admin.StreamRef{{Space: "default", Name: "none"}}); !errors.Is(err, admin.ErrNotFound) || file.Len() > 0 {
		t.Errorf("unknown stream: got %v and %d bytes, want ErrNotFound and 0", err, file.Len())
	}
}

// An error after the first byte still reaches the client.
func TestExportFails(t *testing.T) {
	c := serveFake(t, fakeArchives{export: func(to io.Writer, _ []admin.StreamRef) error {
		_, err := io.Copy(to, strings.NewReader(strings.Repeat("x", 1<<20)))
		return errors.Join(err, errors.New("stream “notes”\nis corrupt"))
	}})
	var file bytes.Buffer
	err := c.Export(t.Context(), &file, []admin.StreamRef{{Space: "default", Name: "notes"}})
	if err == nil || err.Error() != "stream “notes”\nis corrupt" || file.Len() != 1<<20 {
		t.Errorf("got %v and %d bytes, want the export error and 1 MiB", err, file.Len())
	}
}

// The client receives the reason and the hint even if the import fails early in a large
// upload.
func TestImportRefused(t *testing.T) {
	cause := error(&admin.ImportError{Reason: "Not an archive.", Advice: "Choose another file."})
	c := serveFake(t, fakeArchives{imported: func(from io.Reader) ([]admin.Imported, error) {
		_, err := io.ReadFull(from, make([]byte, 10))
		return nil, errors.Join(err, cause)
	}})
	large := func() io.Reader { return io.LimitReader(zeros{}, 64<<20) }
	_, err := c.Import(t.Context(), large())
	refusal, ok := errors.AsType[*adminhttp.Refusal](err)
	if !ok || refusal.Code != "import_refused" || refusal.Message != "Not an archive." || refusal.Hint() != "Choose another file." {
		t.Errorf("got %v, want import_refused with reason and hint", err)
	}
	cause = admin.ErrImporting
	_, err = c.Import(t.Context(), large())
	if refusal, ok := errors.AsType[*adminhttp.Refusal](err); !ok || refusal.Code != "busy" {
		t.Errorf("concurrent import: got %v, want busy", err)
	}
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) {
	clear(p)
	return len(p), nil
}
