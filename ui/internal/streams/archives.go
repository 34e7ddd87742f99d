package streams

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"strings"

	"github.com/dustin/go-humanize"

	"hearth/internal/base/durable"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

const (
	archiveExtension = ".hearth"

	// maxImportLines is the number of streams that the result of an import names.
	maxImportLines = 8

	dialogWidth = 520
)

// exportStream asks for a file and exports a stream to it.
func (v *Screen) exportStream(s admin.Stream) {
	const title = "Export stream"
	widgets.FileDialog{
		Title: title, Path: shell.StreamFileName(s.Name, archiveExtension), Extensions: []string{archiveExtension},
	}.Save(widgets.WindowOf(v.body), func(path string) {
		v.transfer(title, "Export", func(ctx context.Context, m *meter) (string, error) {
			m.total = s.Bytes + s.BlobBytes
			err := durable.Replace(path, func(f *os.File) error {
				err := writeVerified(f, func(w io.Writer) error {
					return v.env.Owner.Export(ctx, io.MultiWriter(w, m), []admin.StreamRef{s.StreamRef})
				})
				return cmp.Or(err, ctx.Err()) // Cancel keeps the old file
			})
			if err != nil {
				return "", shell.WriteError(path, err)
			}

			result := fmt.Sprintf("Exported “%s” (%s, verified) to\n%s", format.FullName(s.StreamRef), humanize.Bytes(m.done), path)

			lost, _ := v.env.Owner.LostBlobs(ctx, s.StreamRef) // Overview reports them too
			if len(lost) > 0 {
				result += "\nSome stored files are corrupt, so the file has only what is left of them. Choose Repair on Overview, and export again."
			}
			return result, nil
		})
	})
}

// writeVerified fills the empty file f, reads it back and compares checksums. That verifies
// an archive, because the relay checks each link as it exports.
func writeVerified(f *os.File, write func(io.Writer) error) error {
	written, stored := sha256.New(), sha256.New()
	if err := write(io.MultiWriter(f, written)); err != nil {
		return err
	}
	if err := f.Sync(); err != nil {
		return err
	}
	if _, err := io.Copy(stored, io.NewSectionReader(f, 0, math.MaxInt64)); err != nil {
		return fmt.Errorf("cannot read the file back: %w", err)
	}
	if !bytes.Equal(written.Sum(nil), stored.Sum(nil)) {
		return errors.New("the file differs from what was written: check the disk")
	}
	return nil
}

// importStreams asks for an archive and imports it.
func (v *Screen) importStreams() {
	const title = "Import streams"
	widgets.FileDialog{Title: title, Extensions: []string{archiveExtension}}.Open(widgets.WindowOf(v.body), func(path string) {
		v.transfer(title, "Import", func(ctx context.Context, m *meter) (string, error) {
			f, err := os.Open(path)
			if err != nil {
				return "", err
			}
			defer f.Close()
			if info, err := f.Stat(); err == nil {
				m.total = uint64(info.Size())
			}
			streams, err := v.env.Owner.Import(ctx, io.TeeReader(f, m))
			return importSummary(streams), err
		})
	})
}

// transfer runs work behind a dialog that counts its bytes.
func (v *Screen) transfer(title, noun string, work func(context.Context, *meter) (result string, err error)) {
	amount := func(done, total uint64) string { return humanize.Bytes(done) + " of " + humanize.Bytes(total) }
	transfer := shell.Transfer{Title: title, Noun: noun, Amount: amount}
	transfer.Run(v.env, widgets.WindowOf(v.body), func(ctx context.Context, progress func(done, total uint64)) (string, error) {
		return work(ctx, &meter{report: progress})
	})
}

// meter reports the number of bytes written to it.
type meter struct {
	done, total uint64
	report      func(done, total uint64)
}

func (m *meter) Write(p []byte) (int, error) {
	m.done += uint64(len(p))
	m.report(m.done, max(m.done, m.total))
	return len(p), nil
}

// importSummary describes how an import affected each stream.
func importSummary(streams []admin.Imported) string {
	lines := []string{"Import complete."}
	for _, s := range streams[:min(len(streams), maxImportLines)] {
		result := "already has every entry in the file"
		switch {
		case s.Before == 0:
			result = "was created with " + format.Plural(s.Head, "entry", "entries")
		case s.Before < s.Archived:
			result = "was extended by " + format.Plural(s.Archived-s.Before, "entry", "entries")
		}
		lines = append(lines, "“"+format.FullName(s.StreamRef)+"” "+result+".")
	}
	if more := len(streams) - maxImportLines; more > 0 {
		lines = append(lines, "The file had "+format.Plural(more, "more stream.", "more streams."))
	}
	return strings.Join(lines, "\n")
}
