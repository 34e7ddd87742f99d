package maintenance

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"

	"hearth/internal/base/durable"
	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
)

var errReadOnly = errors.New("a backup is read-only")

// viewBlobs is a read-only store of the blobs in a backup's file and beside it.
type viewBlobs struct {
	blobstore.Store // the copies beside the file

	manifest archive.Manifest
	archive  io.ReaderAt

	// A compressed archive has no random access. It holds only the remains of damaged blobs.
	spool   *os.File
	spooled int64

	inFile   map[blobstore.Key]fileBlob
	repaired sync.Map // by key: whether the copy of a blob that is damaged in the file is sound
}

// fileBlob is the content of a blob in the archive or the spool.
type fileBlob struct {
	content *io.SectionReader
	damaged bool
}

func newViewBlobs(dir string, b Backup, in *backup.Reader) (_ *viewBlobs, err error) {
	v := &viewBlobs{Store: b.Blobs, manifest: in.Manifest(), archive: b.File, inFile: make(map[blobstore.Key]fileBlob)}
	if v.Store == nil {
		path, err := durable.Resolve(b.File.Name())
		if err != nil {
			return nil, err
		}
		v.Store = blobstore.NewDirectory(filepath.Join(filepath.Dir(path), backup.BlobsFolder))
	}

	if in.Encrypted && !v.manifest.Compressed {
		if v.archive, err = backup.NewDecrypter(b.File, b.Identities); err != nil {
			return nil, &archive.CorruptError{Reason: "its end cannot be decrypted", Err: err}
		}
	}

	v.spool, err = os.Create(filepath.Join(dir, "damaged-blobs"))
	return v, err
}

// add notes a blob whose record ends at an offset of the archive, and returns its inventory record.
func (v *viewBlobs) add(s store.Stream, b archive.Blob, end int64) (blobstore.Blob, error) {
	record := blobstore.Blob{ID: b.ID, Size: b.Size, Stored: b.Stored}
	data := b.Data
	switch {
	case b.Damaged != nil:
		record.State = blobstore.Corrupt
		data = b.Damaged
	case b.Data == nil && v.manifest.Incremental:
		return record, nil
	case b.Data == nil:
		record.State = blobstore.Missing
		return record, nil
	}

	size := int64(len(data))
	content := io.NewSectionReader(v.archive, end-size, size)
	if v.manifest.Compressed {
		if _, err := v.spool.Write(data); err != nil {
			return record, err
		}
		content = io.NewSectionReader(v.spool, v.spooled, size)
		v.spooled += size
	}

	v.inFile[blobstore.Key{Dir: blobstore.StreamOf(s).Dir(), ID: b.ID}] = fileBlob{content: content, damaged: b.Damaged != nil}
	return record, nil
}

// find returns the content of a blob in the file, or nil if the copy beside it is better.
func (v *viewBlobs) find(ctx context.Context, key blobstore.Key) *io.SectionReader {
	b := v.inFile[key]
	if !b.damaged {
		return b.content
	}

	repaired, known := v.repaired.Load(key)
	if !known {
		_, err := blobstore.Verify(ctx, v.Store, key.Dir, key.ID)
		repaired = err == nil
		v.repaired.Store(key, repaired)
	}
	if repaired.(bool) {
		return nil
	}
	return b.content
}

// Open implements [blobstore.Store].
func (v *viewBlobs) Open(ctx context.Context, dir string, id protocol.BlobID, offset, length int64) (io.ReadCloser, error) {
	if content := v.find(ctx, blobstore.Key{Dir: dir, ID: id}); content != nil {
		return io.NopCloser(io.NewSectionReader(content, offset, content.Size()-offset)), nil
	}

	content, err := v.Store.Open(ctx, dir, id, offset, length)
	return content, offlineAsMissing(err)
}

// Size implements [blobstore.Store].
func (v *viewBlobs) Size(ctx context.Context, dir string, id protocol.BlobID) (int64, error) {
	if content := v.find(ctx, blobstore.Key{Dir: dir, ID: id}); content != nil {
		return content.Size(), nil
	}

	size, err := v.Store.Size(ctx, dir, id)
	return size, offlineAsMissing(err)
}

// offlineAsMissing treats a backup without the folder of its blobs like one that lacks them all.
func offlineAsMissing(err error) error {
	if errors.Is(err, blobstore.ErrOffline) && errors.Is(err, os.ErrNotExist) {
		return blobstore.ErrNotFound
	}
	return err
}

// Check implements [blobstore.Store].
func (*viewBlobs) Check(ctx context.Context) error { return ctx.Err() }

// List lists nothing, so that a verification ignores the blobs of other backups.
func (*viewBlobs) List(context.Context, string) ([]protocol.BlobID, error) { return nil, nil }

func (*viewBlobs) Create(context.Context) error { return errReadOnly }

func (*viewBlobs) Put(context.Context, string, protocol.BlobID, io.Reader) (int64, error) {
	return 0, errReadOnly
}

func (*viewBlobs) Delete(context.Context, string, ...protocol.BlobID) error { return errReadOnly }

func (*viewBlobs) DeleteDir(context.Context, string) error { return errReadOnly }
