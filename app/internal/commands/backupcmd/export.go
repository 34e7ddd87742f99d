package backupcmd

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"
	"github.com/rogpeppe/go-internal/robustio"

	"hearth/app/internal/config"
	"hearth/app/internal/runas"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/relay/admin"
	"hearth/relay/store/archive"
)

// ArchiveSuffix is the default file extension of an export.
const ArchiveSuffix = ".hearth"

// Export is the export command.
type Export struct {
	config.FolderFlag
	Streams string `arg:"" name:"stream" help:"Streams to export, separated by commas."`
	File    string `arg:"" optional:"" type:"path" help:"Output file, or - for standard output (default: the stream name plus ${suffix})."`
	Space   string `help:"Space of the streams." default:"default" placeholder:"SPACE"`
}

// Help returns the detailed help text.
func (Export) Help() string {
	return `Exports the current contents of streams to one self-verifying file, including identities, links, timestamps, writers and blobs. The file is read back and verified. Use "hearth import" to load it into another relay. Encrypted entries stay encrypted.

If a blob is corrupt, the file keeps what is left of it, and the exit code is 1. A missing blob fails the export.

Examples:

  hearth export notes
  hearth export notes,tasks both.hearth
  hearth export notes - | ssh attic hearth import -`
}

// Run exports the streams.
func (c Export) Run(ctx context.Context, out io.Writer) error {
	file, err := c.outputPath()
	if err != nil {
		return err
	}
	return server.WithReader(ctx, c.FolderFlag, server.Read, func(o admin.Reader) error { return c.export(ctx, o, file, out) })
}

func (c Export) export(ctx context.Context, r admin.Reader, file string, out io.Writer) error {
	var refs []admin.StreamRef
	var total uint64
	for name := range strings.SplitSeq(c.Streams, ",") {
		ref := admin.StreamRef{Space: c.Space, Name: name}
		s, err := r.Stream(ctx, ref)
		if errors.Is(err, admin.ErrNotFound) {
			return terminal.StreamNotFound(ref)
		}
		if err != nil {
			return err
		}
		refs, total = append(refs, ref), total+s.Bytes+s.BlobBytes
	}
	if file == terminal.Stdio {
		return exportToStream(ctx, r, out, refs)
	}
	bar := terminal.NewProgressBar(os.Stderr)
	defer bar.Clear()
	size, damaged, err := writeArchive(file, func(to io.Writer) error {
		return r.Export(ctx, &terminal.ProgressWriter{To: to, Show: func(n uint64) { bar.Show(min(n, total), total) }}, refs)
	})
	if durable.DiskFull(err) {
		return cause.WithHint(err, "choose a file on another disk")
	}
	if err != nil {
		return err
	}
	bar.Clear()
	if err := printExported(out, file, size, refs); err != nil {
		return err
	}
	return damageError(damaged)
}

// exportToStream verifies the archive while it passes.
func exportToStream(ctx context.Context, r admin.Reader, out io.Writer, refs []admin.StreamRef) error {
	from, to := io.Pipe()
	exported := make(chan error, 1)
	go func() {
		err := r.Export(ctx, to, refs)
		to.CloseWithError(err)
		exported <- err
	}()

	damaged, err := verifyArchive(io.TeeReader(from, out))
	from.CloseWithError(err)
	exportErr := <-exported
	return cmp.Or(exportErr, err, damageError(damaged))
}

// damageError returns an error unless an export has no corrupt blobs.
func damageError(damaged uint64) error {
	if damaged == 0 {
		return nil
	}
	return cause.WithHint(
		fmt.Errorf("the export has only what is left of %s", english.Plural(int(damaged), "corrupt blob", "corrupt blobs")),
		`run "hearth verify --repair", and export again`,
	)
}

// outputPath returns the file to write. It must not exist yet.
func (c Export) outputPath() (string, error) {
	file := c.File
	switch {
	case file == terminal.Stdio:
		return file, nil
	case file == "" && strings.Contains(c.Streams, ","):
		return "", cause.New("exporting several streams requires a file name", "hearth export "+c.Streams+" FILE")
	case file == "":
		file = filepath.Base(c.Streams) + ArchiveSuffix
		if !filepath.IsLocal(file) { // Windows reserves names such as nul and con
			file = "stream-" + file
		}
	}
	if runas.Caller(func() error { _, err := os.Lstat(file); return err }) == nil {
		return "", cause.WithHint(fmt.Errorf("%s already exists", file), "choose another file name, or move the existing file")
	}
	return file, nil
}

// writeArchive writes a temporary file, verifies it, renames it to file and returns its
// size and the number of its corrupt blobs.
func writeArchive(file string, export func(io.Writer) error) (size, damaged uint64, err error) {
	var f *os.File
	err = runas.Caller(func() error {
		f, err = os.CreateTemp(filepath.Dir(file), "."+filepath.Base(file)+".*") // mode 0600
		return err
	})
	if err != nil {
		return 0, 0, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, runas.Caller(func() error { return os.Remove(f.Name()) }))
		}
	}()
	if err = export(f); err == nil {
		err = f.Sync()
	}
	var end int64
	if err == nil {
		end, err = f.Seek(0, io.SeekEnd)
	}
	if err == nil {
		damaged, err = verifyArchive(io.NewSectionReader(f, 0, end))
	}
	err = errors.Join(err, f.Close())
	if err != nil {
		return 0, 0, err
	}
	return uint64(end), damaged, runas.Caller(func() error { return commitArchive(f.Name(), file) })
}

// commitArchive renames temporary to file, unless file appeared during the export.
func commitArchive(temporary, file string) error {
	if _, err := os.Lstat(file); !errors.Is(err, fs.ErrNotExist) {
		return errors.Join(fmt.Errorf("%s was created during the export", file), err)
	}
	if err := robustio.Rename(temporary, file); err != nil {
		return err
	}
	return durable.SyncFolder(filepath.Dir(file))
}

// verifyArchive reads a whole archive and returns the number of its corrupt blobs.
func verifyArchive(in io.Reader) (damaged uint64, err error) {
	r, err := archive.NewReader(in)
	for err == nil {
		var record archive.Record
		record, err = r.Next()
		if record.Blob != nil && record.Blob.Damaged != nil {
			damaged++
		}
	}
	if !errors.Is(err, io.EOF) {
		return 0, fmt.Errorf("the exported file failed verification: %w", err)
	}
	return damaged, nil
}

func printExported(out io.Writer, file string, bytes uint64, refs []admin.StreamRef) error {
	w := bufio.NewWriter(out)
	fmt.Fprintf(w, "exported %s to %s (%s, verified)\n", english.Plural(len(refs), "stream", "streams"), file, humanize.Bytes(bytes))
	return w.Flush()
}
