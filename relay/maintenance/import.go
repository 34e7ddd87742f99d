package maintenance

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/datafolder"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
	"hearth/relay/store/sqlite"
)

// Importer imports archives into a running relay, one at a time.
type Importer struct {
	Dir    string // data folder, which holds the spool file
	Store  *sqlite.Store
	Blobs  *blobstore.Service
	Logger *slog.Logger

	mu sync.Mutex // held during an import
}

// Import verifies an archive and compares it with the store, then adds the missing
// entries. Each stream is imported atomically. It returns admin.ErrImporting if another
// import is running.
func (im *Importer) Import(ctx context.Context, from io.Reader) (_ []admin.Imported, err error) {
	if !im.mu.TryLock() {
		return nil, admin.ErrImporting
	}
	defer im.mu.Unlock()

	var start bytes.Buffer
	r, err := archive.NewReader(io.TeeReader(from, &start))
	if bytes.HasPrefix(start.Bytes(), []byte("age-encryption")) {
		return nil, &admin.ImportError{
			Reason: "cannot import the file, because it is encrypted", Err: err,
			Advice: `nothing was changed; open it with "hearth restore --recovery-file RECOVERY_FILE --data EMPTY_FOLDER FILE", and export from there`,
		}
	}
	if err != nil {
		return nil, toImportError(err)
	}
	if r.Manifest().Packed {
		return nil, &admin.ImportError{Reason: "cannot import the file, because " + archive.ErrNeedsPacks.Error(), Advice: incrementalAdvice}
	}
	from = io.MultiReader(&start, from)

	dir := im.Dir
	if r.Manifest().Blobs > 0 {
		if blobstore.PropertiesOf(im.Blobs.Store).OnDisk {
			dir = filepath.Join(dir, datafolder.BlobsDir) // may be a much larger disk
		}
		if err := im.Blobs.Prepare(ctx); err != nil {
			return nil, err
		}
	}

	spool, err := newSpool(dir)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, spool.Close()) }()

	j := importJob{store: im.Store, blobs: im.Blobs.Store}
	j.erased, err = im.Store.ErasedNames(ctx)
	if err != nil {
		return nil, err
	}

	if err := j.verify(ctx, from, spool); err != nil {
		return nil, toImportError(err)
	}

	if err := spool.rewind(); err != nil {
		return nil, err
	}

	defer im.Blobs.Pin()()
	if err := j.apply(ctx, spool); err != nil {
		return nil, j.partialError(err)
	}

	for _, s := range j.streams {
		im.Logger.Info("imported", "space", s.Space, "stream", s.Name, "before", s.before, "head", max(s.before, s.Head))
	}

	return j.results(), nil
}

// importJob is the state of one import.
type importJob struct {
	store   *sqlite.Store
	blobs   blobstore.Store
	erased  map[store.Ref]time.Time // blocked names
	streams []importedStream
	done    int // number of streams imported so far
}

// importedStream pairs an archived stream with the local stream of the same name.
type importedStream struct {
	store.Stream        // the archived state
	before       uint64 // the local head; 0 if the stream does not exist
	link         protocol.Link
	conflict     error // set if the stream cannot be imported
}

// verify copies the whole archive to the spool and checks its streams for conflicts.
func (j *importJob) verify(ctx context.Context, from io.Reader, spool *spool) error {
	r, err := archive.NewReader(io.TeeReader(from, spool))
	if err != nil {
		return err
	}

	for {
		record, err := r.Next()
		switch {
		case errors.Is(err, io.EOF):
			for _, s := range j.streams {
				if s.conflict != nil {
					return s.conflict
				}
			}
			return nil
		case err != nil:
			return err
		case record.Stream != nil:
			s, err := j.compare(ctx, *record.Stream)
			if err != nil {
				return err
			}
			j.streams = append(j.streams, s)
		case record.Blob != nil:
			if err := j.checkBlob(ctx, &j.streams[len(j.streams)-1], *record.Blob); err != nil {
				return err
			}
		case record.Segment != nil:
			j.streams[len(j.streams)-1].checkDivergence(*record.Segment)
		}

		if err := spool.checkRoom(r.Size()); err != nil { // a compressed archive needs more than its file
			return err
		}

		if err := ctx.Err(); err != nil {
			return err
		}
	}
}

// compare checks an archived stream against the local stream of the same name.
func (j *importJob) compare(ctx context.Context, archived store.Stream) (importedStream, error) {
	s := importedStream{Stream: archived}
	if _, blocked := j.erased[archived.Ref]; blocked {
		s.conflict = &admin.ImportError{
			Reason: fmt.Sprintf("forbidden: the stream %q %s", archived.Name, cause.ErasedName),
			Advice: fmt.Sprintf("nothing was changed; release the name with %q", cause.ReleaseCommand(archived.Space, archived.Name)),
			Err:    &store.ErasedError{Ref: archived.Ref},
		}
		return s, nil
	}

	local, err := j.store.Stream(ctx, archived.Ref)
	if cause.Has[*store.NotFoundError](err) {
		return s, nil
	}
	if err != nil {
		return s, err
	}

	s.before = local.Head
	s.link = local.Link
	switch {
	case local.Damage != nil:
		s.conflict = local.Damage
	case local.Identity != archived.Identity:
		s.conflict = conflictError(archived.Ref, "a different stream has that name (identity %s here, %s in the archive)",
			local.Identity, archived.Identity)
	case local.Kind != archived.Kind:
		s.conflict = conflictError(archived.Ref, "a stream of a different kind has that name")
	case local.Head > archived.Head:
		e, err := j.store.Record(ctx, archived.Ref, archived.Head)
		if err != nil {
			return s, err
		}
		if e.Link != archived.Link {
			s.conflict = divergedError(archived.Ref, archived.Head)
		}
	}
	return s, nil
}

// checkDivergence checks the local head against the segment that contains its position.
func (s *importedStream) checkDivergence(r store.Segment) {
	if s.conflict != nil || s.before < r.First || s.before > r.Last() {
		return
	}
	for e, err := range (store.Page{Wire: [][]byte{r.Wire}}).All() {
		if err == nil && e.Seq == s.before && (e.Link != s.link || !e.EndsBatch) {
			s.conflict = divergedError(s.Ref, s.before)
		}
	}
}

// apply imports a verified archive, one stream at a time.
func (j *importJob) apply(ctx context.Context, from io.Reader) error {
	r, err := archive.NewReader(from)
	if err != nil {
		return err
	}

	it := recordIterator{reader: r}
	it.next()
	for it.err == nil {
		if it.record.Stream == nil { // backups also hold other records
			it.next()
			continue
		}
		if err := j.importStream(ctx, &it, j.streams[j.done]); err != nil {
			return err
		}
		j.done++
	}

	if !errors.Is(it.err, io.EOF) {
		return it.err
	}
	return nil
}

// importStream adds the blobs and entries that the local stream lacks.
func (j *importJob) importStream(ctx context.Context, it *recordIterator, s importedStream) error {
	// The directory may already hold the blobs of a stream that a restore removed.
	if kept, err := j.blobs.List(ctx, blobstore.StreamOf(s.Stream).Dir()); err == nil && len(kept) == 0 {
		defer j.discardBlobs(context.WithoutCancel(ctx), s.Stream)
	}

	blobsEnabled := it.record.BlobsEnabled
	blobs, err := j.storeBlobs(ctx, it, s)
	if err != nil {
		return err
	}

	segments := it.segments(s.before)
	if s.before >= s.Head {
		for _, err := range segments { // skip the segments
			if err != nil {
				return err
			}
		}
		if !blobsEnabled {
			return nil
		}
		return j.store.RecordBlobs(context.WithoutCancel(ctx), blobstore.StreamOf(s.Stream), blobs...)
	}

	restore := store.Restore{Stream: s.Stream, Segments: segments}
	if s.before > 0 {
		restore.After = &protocol.Cursor{Stream: s.Identity, Seq: s.before, Link: s.link}
	}

	if blobsEnabled {
		return j.store.RestoreWithBlobs(ctx, restore, blobs...)
	}
	return j.store.Restore(ctx, restore)
}

func (j *importJob) results() []admin.Imported {
	list := make([]admin.Imported, len(j.streams))
	for n, s := range j.streams {
		list[n] = admin.Imported{StreamRef: admin.StreamRef(s.Ref), Archived: s.Head, Before: s.before, Head: max(s.before, s.Head)}
	}
	return list
}

// partialError adds the import's progress to err.
func (j *importJob) partialError(err error) error {
	return fmt.Errorf("imported %d of %d streams, the others are unchanged: %w; import the archive again to resume",
		j.done, len(j.streams), err)
}

// recordIterator reads a verified archive with one record of lookahead.
type recordIterator struct {
	reader *archive.Reader
	record archive.Record
	err    error
}

func (it *recordIterator) next() { it.record, it.err = it.reader.Next() }

// segments yields the segments from the current record on, after a position. When they are
// exhausted, it.record is the next record.
func (it *recordIterator) segments(after uint64) func(yield func(store.VerifiedSegment, error) bool) {
	return func(yield func(store.VerifiedSegment, error) bool) {
		for ; it.err == nil && it.record.Segment != nil; it.next() {
			w := store.VerifiedSegment{Segment: *it.record.Segment, Keyed: it.record.Keyed}
			if w.Last() > after && !yield(trimThrough(w, after), nil) {
				return
			}
		}
		if it.err != nil && !errors.Is(it.err, io.EOF) {
			yield(store.VerifiedSegment{}, it.err)
		}
	}
}

// trimThrough returns the part of a segment after a position.
func trimThrough(w store.VerifiedSegment, after uint64) store.VerifiedSegment {
	if w.First > after {
		return w
	}

	rest := store.VerifiedSegment{First: after + 1, WrittenAt: w.WrittenAt, Writer: w.Writer}
	for e, err := range (store.Page{Wire: [][]byte{w.Wire}}).All() {
		if err == nil && e.Seq > after {
			rest.Count++
			rest.Bytes += len(e.Data)
			rest.Wire = e.Append(rest.Wire)
		}
	}

	for _, b := range w.Keyed {
		if b.First > after {
			rest.Keyed = append(rest.Keyed, b)
		}
	}
	return rest
}

// conflictError explains why a stream cannot be imported.
func conflictError(ref store.Ref, format string, args ...any) error {
	return &admin.ImportError{
		Reason: fmt.Sprintf("cannot import stream %q: ", ref.Name) + fmt.Sprintf(format, args...),
		Advice: "nothing was changed; import it into another relay or data folder (--data)",
	}
}

func divergedError(ref store.Ref, seq uint64) error {
	return conflictError(ref, "the local and archived histories differ at position %d or before", seq)
}

// toImportError converts the error of a corrupt or newer archive to a *admin.ImportError.
func toImportError(err error) error {
	if errors.Is(err, archive.ErrNewer) {
		return &admin.ImportError{Reason: err.Error(), Err: err, Advice: "nothing was changed; update Hearth on the relay"}
	}

	corruption, ok := errors.AsType[*archive.CorruptError](err)
	if !ok {
		return err
	}

	todo := "nothing was changed; export the stream again, or copy the file again"
	if errors.Is(err, archive.ErrBlobContent) {
		todo += `; if it is the last copy, read the rest with "hearth restore --force --data EMPTY_FOLDER FILE", and export from there`
	}
	return &admin.ImportError{Reason: corruption.Error(), Err: corruption, Advice: todo}
}
